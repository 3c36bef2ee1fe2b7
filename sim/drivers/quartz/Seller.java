import java.io.IOException;
import java.net.*;
import org.quartz.*;

/** Sells the stock of a shop in a job of a Quartz cluster. */
@DisallowConcurrentExecution
public class Seller implements Job {
    public static void main(String[] arguments) throws Exception {
        for (var setting : new String[] {
            "scheduler.instanceId=" + java.util.UUID.randomUUID(), // AUTO is the host and the time, which copies share.
            "scheduler.idleWaitTime=1000", "threadPool.threadCount=1", "dataSource.db.maxConnections=3",
            "jobStore.class=org.quartz.impl.jdbcjobstore.JobStoreTX", "jobStore.isClustered=true",
            "jobStore.driverDelegateClass=org.quartz.impl.jdbcjobstore.PostgreSQLDelegate", "jobStore.dataSource=db",
            "dataSource.db.provider=hikaricp", "dataSource.db.driver=org.postgresql.Driver",
            "dataSource.db.URL=jdbc:postgresql:postgres", "dataSource.db.user=postgres",
        }) System.setProperty("org.quartz." + setting.split("=")[0], setting.split("=")[1]);
        var scheduler = org.quartz.impl.StdSchedulerFactory.getDefaultScheduler();
        var often = TriggerBuilder.newTrigger().withSchedule(SimpleScheduleBuilder.repeatSecondlyForever(2)).build();
        try { scheduler.scheduleJob(JobBuilder.newJob(Seller.class).withIdentity("sell").build(), often); }
        catch (ObjectAlreadyExistsException error) { System.out.println("Another copy has scheduled the job."); }
        scheduler.start();
    }

    public void execute(JobExecutionContext context) {
        System.out.println("fencepost: acquired");
        try {
            int left = Integer.parseInt(shop("GET", "/stock"));
            Thread.sleep(1_000); // The work.
            if (left > 0) shop("POST", "/order?left=" + (left - 1));
        } catch (IOException | InterruptedException error) { System.out.println(error); }
        System.out.println("fencepost: released");
    }

    static String shop(String method, String path) throws IOException {
        var request = (HttpURLConnection) new URL(System.getenv("SHOP_URL") + path).openConnection();
        request.setRequestMethod(method);
        request.setReadTimeout(30_000);
        return new String(request.getInputStream().readAllBytes());
    }
}
