package shop;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
@Transactional
class Stock {
    private final JdbcTemplate jdbc;

    Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    String sell() {
        int pieces = jdbc.queryForObject("SELECT pieces FROM stock", Integer.class);
        if (pieces == 0) return "sold out\n";
        jdbc.update("UPDATE stock SET pieces = ?", pieces - 1);
        return order();
    }

    /** The mistake: Spring commits after this method, when the lock is free already. */
    String lockAndSell(Lock lock) throws Exception {
        return lock.around(token -> sell());
    }

    /** Shuts out all earlier holders. It has to come before the read. It fails if a holder had this token or a higher one. */
    boolean claim(long token) {
        return jdbc.update("UPDATE stock SET token = ? WHERE token < ?", token, token) > 0;
    }

    String sellFenced(long token) {
        var rows = jdbc.queryForList("SELECT pieces FROM stock WHERE token = ?", Integer.class, token);
        if (rows.isEmpty()) return "try again\n";
        int pieces = rows.get(0);
        if (pieces == 0) return "sold out\n";
        if (jdbc.update("UPDATE stock SET pieces = ? WHERE token = ?", pieces - 1, token) == 0) return "try again\n";
        return order();
    }

    private String order() {
        jdbc.update("INSERT INTO orders DEFAULT VALUES");
        return "sold\n";
    }
}
