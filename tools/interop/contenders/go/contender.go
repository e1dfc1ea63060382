// Takes one lock with redsync. The README has the arguments and the commands; the address is a list of servers.
package main

import (
	"bufio"
	"fmt"
	"log"
	"math"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/go-redsync/redsync/v4"
	pools "github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/goredis/v9"
	"github.com/redis/go-redis/v9"
	"golang.org/x/sys/unix"
)

func main() {
	address, name, ttl := os.Args[2], os.Args[3], milliseconds(os.Args[4])
	var servers []pools.Pool
	for _, server := range strings.Split(address, ",") {
		servers = append(servers, goredis.NewPool(redis.NewClient(&redis.Options{Addr: server})))
	}
	locks := redsync.New(servers...)
	newMutex := func() *redsync.Mutex {
		return locks.NewMutex(name, redsync.WithExpiry(ttl), redsync.WithTries(math.MaxInt32))
	}
	mutex := newMutex()
	fmt.Println("ready")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch words := strings.Fields(input.Text()); words[0] {
		case "acquire":
			check(mutex.Lock())
			fmt.Println("held", now(), "-")
		case "release":
			// It fails after the ttl.
			_, _ = mutex.Unlock()
			fmt.Println("released")
		default:
			var threads sync.WaitGroup
			for range number(words[2]) {
				threads.Go(func() { count(newMutex(), words[1], number(words[3]), milliseconds(words[4])) })
			}
			threads.Wait()
			fmt.Println("counted")
		}
	}
}

func count(mutex *redsync.Mutex, counter string, sections int, rest time.Duration) {
	for range sections {
		asked := now()
		check(mutex.Lock())
		from := now()
		text, err := os.ReadFile(counter)
		check(err)
		found := -1
		if len(text) > 0 {
			found = number(string(text))
		}
		time.Sleep(time.Millisecond)
		check(os.WriteFile(counter, []byte(strconv.Itoa(found+1)), 0o600))
		fmt.Println("section", asked, from, now(), "-", found)
		// It reports an error also when only a minority of the servers had another holder.
		_, _ = mutex.Unlock()
		time.Sleep(rest)
	}
}

// The package time does not show the monotonic clock that all processes share.
func now() int64 {
	var instant unix.Timespec
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &instant))
	return instant.Nano()
}

func milliseconds(text string) time.Duration {
	return time.Duration(number(text)) * time.Millisecond
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
