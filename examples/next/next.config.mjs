export default {
  // Without these settings, Next.js would treat the enclosing repository as the application's root and write
  // instruction files for AI agents into it.
  turbopack: { root: import.meta.dirname },
  agentRules: false,
  experimental: { agentUpgrade: false },
};
