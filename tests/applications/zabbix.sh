# A monitoring system's 170 tables, its templates, and the triggers that keep names in upper case.
. "$(dirname "$0")/support.sh"
files=$(unpack 6.0.14 zabbix-server-pgsql)/usr/share/zabbix-server-pgsql
zcat "$files"/{schema,images,data}.sql.gz | sql
expect 'ZABBIX SERVER' "$(sql -c "SELECT name_upper FROM hosts WHERE host = 'Zabbix server'")"
expect RENAMED "$(sql -c "UPDATE hosts SET name = 'Renamed' WHERE host = 'Zabbix server'" \
    -c "SELECT name_upper FROM hosts WHERE host = 'Zabbix server'")"
expect 0 "$(sql -c 'DELETE FROM hosts WHERE hostid = 10084' -c 'SELECT count(*) FROM items WHERE hostid = 10084')"
