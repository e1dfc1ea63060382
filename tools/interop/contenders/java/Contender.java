import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.retry.RetryForever;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.config.Config;

/** Takes one lock with Redisson or Curator. The README has the arguments and the commands. */
public class Contender {
    interface Release {
        void run() throws Exception;
    }

    /** Both libraries know a holder by its thread, so all threads use one lock. `acquire` returns the fencing token, or "-". */
    record Lock(Callable<String> acquire, Release release) {}

    public static void main(String[] args) {
        try {
            int ttl = Integer.parseInt(args[3]);
            serve(args[0].startsWith("curator") ? curator(args[0], args[1], args[2], ttl) : redisson(args[0], args[1], args[2], ttl));
        } catch (Exception error) {
            error.printStackTrace();
        }
        // The threads of both libraries would keep the process alive.
        System.exit(1);
    }

    private static Lock curator(String kind, String servers, String path, int ttl) throws Exception {
        CuratorFramework client = CuratorFrameworkFactory.newClient(servers, ttl, ttl, new RetryForever(100));
        client.start();
        client.blockUntilConnected();
        InterProcessMutex mutex = switch (kind) {
            case "curator-read" -> new InterProcessReadWriteLock(client, path).readLock();
            case "curator-write" -> new InterProcessReadWriteLock(client, path).writeLock();
            default -> new InterProcessMutex(client, path);
        };
        return new Lock(() -> {
            mutex.acquire();
            return "-";
        }, mutex::release);
    }

    private static Lock redisson(String kind, String servers, String name, int ttl) {
        Config config = new Config().setLockWatchdogTimeout(ttl);
        if (servers.contains(",")) config.useClusterServers().addNodeAddress(servers.split(","));
        else config.useSingleServer().setAddress(servers);
        if (kind.equals("redisson-fenced")) {
            RFencedLock lock = Redisson.create(config).getFencedLock(name);
            return new Lock(() -> lock.lockAndGetToken().toString(), lock::unlock);
        }
        RLock lock = Redisson.create(config).getLock(name);
        return new Lock(() -> {
            lock.lock();
            return "-";
        }, lock::unlock);
    }

    private static void serve(Lock lock) throws Exception {
        System.out.println("ready");
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null;) {
            String[] words = line.split(" ");
            if (words[0].equals("acquire")) {
                String token = lock.acquire().call();
                System.out.println("held " + System.nanoTime() + " " + token);
            } else if (words[0].equals("release")) {
                release(lock);
                System.out.println("released");
            } else {
                Callable<Void> run = () -> count(lock, Path.of(words[1]), Integer.parseInt(words[3]), Integer.parseInt(words[4]));
                var runs = Collections.nCopies(Integer.parseInt(words[2]), run);
                for (var ended : Executors.newCachedThreadPool().invokeAll(runs)) ended.get();
                System.out.println("counted");
            }
        }
    }

    private static void release(Lock lock) throws Exception {
        try {
            lock.release().run();
        } catch (IllegalMonitorStateException lost) {
            // The ttl is over.
        }
    }

    private static Void count(Lock lock, Path counter, int sections, int rest) throws Exception {
        for (int done = 0; done < sections; done++) {
            long asked = System.nanoTime();
            String token = lock.acquire().call();
            long from = System.nanoTime();
            String text = Files.readString(counter);
            int found = text.isEmpty() ? -1 : Integer.parseInt(text);
            Thread.sleep(1);
            Files.writeString(counter, String.valueOf(found + 1));
            System.out.println("section " + asked + " " + from + " " + System.nanoTime() + " " + token + " " + found);
            lock.release().run();
            Thread.sleep(rest);
        }
        return null;
    }
}
