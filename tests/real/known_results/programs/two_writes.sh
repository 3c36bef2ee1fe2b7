#!/usr/bin/env bash
# A worker with a lock on Redis and a stock in MariaDB.
coproc DB { exec mariadb --no-defaults -h127.0.0.1 -uroot --skip-ssl -N test --unbuffered --skip-reconnect "$@"; }
at=${REDIS_URL#*//}; at=${at%%/*}; exec 3<>"/dev/tcp/${at%:*}/${at#*:}"
redis() { printf '%s\r\n' "$1" >&3; read -r answer <&3 || exit 1; }
sql() { echo "$1; SELECT @n;" >&"${DB[1]}"; read -r n <&"${DB[0]}" || exit 1; }
nap() { read -r -t "$1" <&"${DB[0]}"; }
nap "0.0$FENCEPOST_COPY"
while [ "$n" != 0 ]; do
    until redis "SET lock $FENCEPOST_COPY NX PX 10000"; [[ $answer = +OK* ]]; do nap 0.13; done
    sql "SELECT n INTO @n FROM stock"
    nap 0.1
    # The mistake: the two writes of an order are not in one transaction.
    ((n)) && sql "UPDATE stock SET n = @n - 1; UPDATE stock SET sold = sold + 1"
    redis "DEL lock"
    nap 0.3
done
exit 0
