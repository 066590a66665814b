#include "server/client_options.h"
#include "server/commands.h"
#include "server/local_server.h"
#include "server/report.h"
#include "server/sql/sql_shell.h"

namespace aerolith {

namespace {

constexpr const char* kSqlFooter =
    R"(Without -c and -f, reads a script from standard input. On a terminal, it opens psql, or a simple
prompt if psql is not installed. A script stops at its first error, and the exit status is then 1.

Examples:
  aerolith sql
  aerolith sql -At -c 'SELECT count(*) FROM orders'
  aerolith sql -d shop -f schema.sql -f data.sql
  zcat orders.csv.gz | aerolith sql -c 'COPY orders FROM STDIN (FORMAT csv, HEADER)')";

}  // namespace

void add_sql_command(CLI::App& app, int& exit_code) {
    auto options = std::make_shared<SqlShellOptions>();
    options->client.application = "aerolith sql";
    options->client.expands_database = true;
    CLI::App* command =
        app.add_subcommand("sql", "Run SQL statements or scripts, or open a prompt");
    command->footer(kSqlFooter);
    for (const bool is_file : {false, true})
        command
            ->add_option_function<std::string>(
                is_file ? "-f,--file" : "-c,--command",
                [options, is_file](const std::string& text) {
                    options->inputs.push_back({is_file, text});
                },
                is_file ? "Run a script; - is standard input; may be repeated"
                        : "Run these statements as one query; may be repeated")
            ->option_text(is_file ? "FILE" : "SQL")
            ->trigger_on_parse();  // keeps -c and -f in their order
    command->add_flag("-A,--no-align", options->layout.no_align,
                      "Separate the values by | without padding");
    command->add_flag("-t,--tuples-only", options->layout.tuples_only,
                      "Omit the column names and the row count");
    command->add_flag("-q,--quiet", options->is_quiet, "Omit command tags such as CREATE TABLE");
    add_client_options(*command, options->client);
    command->get_option("--user")->description("Role to connect as (default: PGUSER, or postgres)");
    options->client.database = environment_value("PGDATABASE", "postgres");
    command
        ->add_option("-d,--dbname", options->client.database,
                     "Database, or a connection URL (default: PGDATABASE, or postgres)")
        ->option_text("NAME")
        ->group("Connection");
    command->callback(
        [options, &exit_code] { exit_code = report_outcome(run_sql_shell(*options)); });
}

}  // namespace aerolith
