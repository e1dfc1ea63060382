import com.sun.management.OperatingSystemMXBean;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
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
 * run-load.ts and measuring-window.ts for the JVM, with the locks of Curator and Redisson. Each line of the input is a measurement: lock, URL, key, clients,
 * callers of each, true if all want one key, ms for which a lock is held, ms of warm-up, ms that count. The answer is a `LoadSample`.
 */
public class Load {
    private static final OperatingSystemMXBean machine =
            (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

    public static void main(String[] args) throws Exception {
        BufferedReader jobs = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = jobs.readLine()) != null;) System.out.println(new Load(line.split(" ")).run());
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

    private final String kind, key;
    private final URI url;
    private final int clients, callers;
    private final boolean oneKey;
    private final long hold, warmUp, length;
    private final int[] served;
    private final List<Double> waits = new ArrayList<>();
    private long start, opened, openedCpu, span, cpu, total;
    private volatile boolean over;

    private Load(String[] job) {
        kind = job[0];
        url = URI.create(job[1]);
        key = job[2];
        clients = Integer.parseInt(job[3]);
        callers = Integer.parseInt(job[4]);
        oneKey = Boolean.parseBoolean(job[5]);
        hold = Long.parseLong(job[6]);
        warmUp = Long.parseLong(job[7]) * 1_000_000;
        length = Long.parseLong(job[8]) * 1_000_000;
        served = new int[clients * callers];
    }

    private String run() throws Exception {
        List<Client> all = new ArrayList<>();
        List<Thread> threads = new ArrayList<>();
        for (int n = 0; n < clients; n++) all.add(kind.equals("curator") ? curator(url) : redisson(url, kind.equals("redisson-fair")));
        for (int n = 0; n < served.length; n++) {
            int caller = n;
            Lock lock = all.get(n / callers).locks().apply(oneKey ? key : key + "-" + n);
            threads.add(new Thread(() -> call(lock, caller)));
        }
        start = System.nanoTime() + warmUp;
        for (Thread thread : threads) thread.start();
        for (Thread thread : threads) thread.join();
        for (Client client : all) client.close().run();
        return String.format(Locale.ROOT, "{\"span\":%f,\"cpu\":%d,\"served\":%s,\"waits\":%s,\"total\":%d}",
                span / 1e6, cpu / 1_000, Arrays.toString(served), waits, total);
    }

    private void call(Lock lock, int caller) {
        try {
            while (!over) {
                long asked = System.nanoTime();
                AutoCloseable held = lock.acquire();
                long entered = System.nanoTime();
                if (hold > 0) Thread.sleep(hold);
                held.close();
                count(caller, asked, entered);
            }
        } catch (Exception error) {
            error.printStackTrace();
            System.exit(1);
        }
    }

    private synchronized void count(int caller, long asked, long entered) {
        total++;
        long now = System.nanoTime();
        if (opened == 0) {
            if (now < start) return;
            opened = now;
            openedCpu = machine.getProcessCpuTime();
            return;
        }
        waits.add((entered - asked) / 1e6);
        if (over) return;
        served[caller]++;
        if (now - opened < length) return;
        span = now - opened;
        cpu = machine.getProcessCpuTime() - openedCpu;
        over = true;
    }
}
