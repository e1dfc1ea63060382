import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * The JVM's version of run-load.ts and measuring-window.ts, for the locks of Curator and Redisson. It reads one command
 * per line and replies to each with one line:
 *
 * <pre>
 * connect LOCK URL KEY CLIENTS CALLERS KEYS HOLD_MS
 * run RAMP_UP_MS WINDOW_MS    (the reply is a LoadSample in JSON)
 * disconnect
 * </pre>
 */
public class Load {
    private static final OperatingSystemMXBean machine =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    public static void main(String[] args) throws Exception {
        // The threads of the libraries would keep the JVM alive after an error.
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        Load load = null;
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] fields = line.split(" ");
            String reply = "ok";
            switch (fields[0]) {
                case "connect" -> load = new Load(fields);
                case "run" -> reply = load.run(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
                case "disconnect" -> load.clients.forEach(client -> client.close().run());
                default -> throw new IllegalArgumentException(line);
            }
            System.out.println(reply);
        }
        System.exit(0);
    }

    /** Waits for the lock of a key. Closing the result releases it. */
    private interface Lock {
        AutoCloseable acquire() throws Exception;
    }

    private record Client(Function<String, Lock> locks, Runnable close) {}

    private static Client curator(URI url) throws Exception {
        String servers = url.getAuthority() + url.getPath().replaceAll("/$", "");
        CuratorFramework client = CuratorFrameworkFactory.newClient(servers, new RetryOneTime(100));
        client.start();
        client.blockUntilConnected();
        return new Client(key -> {
            InterProcessMutex mutex = new InterProcessMutex(client, "/" + key);
            return () -> {
                mutex.acquire();
                return mutex::release;
            };
        }, client::close);
    }

    private static Client redisson(URI url, boolean fair) {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://" + url.getAuthority());
        RedissonClient client = Redisson.create(config);
        return new Client(key -> {
            RLock lock = fair ? client.getFairLock(key) : client.getLock(key);
            return () -> {
                lock.lock();
                return lock::unlock;
            };
        }, client::shutdown);
    }

    private final List<Client> clients = new ArrayList<>();
    private final List<Double> waits = new ArrayList<>();
    private final List<Double> handOffs = new ArrayList<>();
    private final AtomicBoolean isHeld = new AtomicBoolean();
    private final String key, keys;
    private final long holdMs;
    private final int[] served;
    private long opensAt, closesAt, total;
    private volatile long releasedAt = Long.MIN_VALUE;
    private volatile boolean isOver;

    private Load(String[] fields) throws Exception {
        String kind = fields[1];
        URI url = URI.create(fields[2]);
        int clientCount = Integer.parseInt(fields[4]), callers = Integer.parseInt(fields[5]);
        key = fields[3];
        keys = fields[6];
        holdMs = Long.parseLong(fields[7]);
        served = new int[clientCount * callers];
        while (clients.size() < clientCount) {
            Client client = kind.equals("curator") ? curator(url) : redisson(url, kind.equals("redisson-fair"));
            clients.add(client);
            client.locks().apply(key).acquire().close();
        }
    }

    private String run(long rampUpMs, long windowMs) throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (int n = 0; n < served.length; n++) {
            int caller = n;
            threads.add(new Thread(() -> runCaller(caller)));
        }
        long cpuAtStart = machine.getProcessCpuTime();
        opensAt = System.nanoTime() + rampUpMs * 1_000_000;
        closesAt = opensAt + windowMs * 1_000_000;
        for (Thread thread : threads) thread.start();
        for (Thread thread : threads) thread.join();
        long cpu = (machine.getProcessCpuTime() - cpuAtStart) / 1_000;
        return "{\"served\":" + Arrays.toString(served) + ",\"waits\":" + waits + ",\"handOffs\":" + handOffs
                + ",\"total\":" + total + ",\"cpu\":" + cpu + "}";
    }

    private void runCaller(int caller) {
        Function<String, Lock> locks = clients.get(caller % clients.size()).locks();
        boolean isContended = keys.equals("one");
        String callerKey = isContended ? key : key + "-" + caller;
        Lock reused = locks.apply(callerKey);
        try {
            for (int section = 1; !isOver; section++) {
                long calledAt = System.nanoTime();
                Lock lock = keys.equals("new") ? locks.apply(callerKey + "-" + section) : reused;
                AutoCloseable hold = lock.acquire();
                double waitMs = (System.nanoTime() - calledAt) / 1e6;
                if (isContended && isHeld.getAndSet(true)) throw new IllegalStateException("Two callers hold the lock.");
                if (isContended) recordHandOff();
                if (holdMs > 0) Thread.sleep(ThreadLocalRandom.current().nextLong(1, 2 * holdMs));
                if (isContended) isHeld.set(false);
                if (isContended) releasedAt = System.nanoTime();
                hold.close();
                record(caller, waitMs);
            }
        } catch (Exception error) {
            throw new IllegalStateException(error);
        }
    }

    private synchronized void recordHandOff() {
        if (releasedAt >= opensAt && releasedAt < closesAt && !isOver) {
            handOffs.add((System.nanoTime() - releasedAt) / 1e6);
        }
    }

    private synchronized void record(int caller, double waitMs) {
        total++;
        long now = System.nanoTime();
        if (now < opensAt) return;
        waits.add(waitMs);
        if (now < closesAt) served[caller]++;
        else isOver = true;
    }
}
