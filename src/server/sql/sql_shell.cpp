#include "server/sql/sql_shell.h"

#include <signal.h>
#include <unistd.h>

#include <atomic>
#include <cstring>
#include <fstream>
#include <iostream>
#include <sstream>

#include "server/local_server.h"
#include "server/report.h"
#include "server/sql/script_splitter.h"

namespace aerolith {

namespace {

using ShellResult = std::unique_ptr<PGresult, decltype(&PQclear)>;

/// Set while a statement runs.
std::atomic<PGcancel*> running_statement = nullptr;
std::atomic<bool> was_interrupted = false;

/// The first Ctrl-C cancels the running statement. Any other ends the program.
void interrupt_shell(int number) {
    char reason[256];
    PGcancel* statement = running_statement.exchange(nullptr);
    was_interrupted = true;
    if (!statement || !PQcancel(statement, reason, sizeof reason)) _exit(128 + number);
}

Status write_shell_output(std::string_view text) {
    if (std::fwrite(text.data(), 1, text.size(), stdout) == text.size()) return {};
    return error(SqlState::kIoError, "could not write the output: {}", std::strerror(errno));
}

Status flush_shell_output() {
    if (std::fflush(stdout) == 0) return {};
    return error(SqlState::kIoError, "could not write the output: {}", std::strerror(errno));
}

Error shell_failure(std::string message) {
    while (message.ends_with('\n')) message.pop_back();
    return Error(SqlState::kRaiseException, std::move(message));
}

/// Reads a line from the terminal without showing it.
std::string ask_for_password(const std::string& prompt) {
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the shell has one thread
    const char* typed = getpass(prompt.c_str());
    return typed ? typed : "";
}

/// Returns only if psql is not installed.
void replace_by_psql(const SqlShellOptions& options, const NodeClientOptions& client) {
    std::vector<std::string> words{
        "psql", "-h",        client.host, "-p",           std::to_string(client.port),
        "-U",   client.user, "-d",        client.database};
    if (options.layout.no_align) words.emplace_back("-A");
    if (options.layout.tuples_only) words.emplace_back("-t");
    if (options.is_quiet) words.emplace_back("-q");
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the shell has one thread
    if (!client.password.empty()) setenv("PGPASSWORD", client.password.c_str(), 1);
    std::vector<char*> pointers;
    for (std::string& word : words) pointers.push_back(word.data());
    pointers.push_back(nullptr);
    execvp(pointers[0], pointers.data());
}

/// A stream of statements or of COPY data.
struct ShellInput {
    std::istream& stream;
    std::string name;
    bool prompts = false;
    std::uint64_t line_number = 0;

    bool read_line(std::string& line) {
        if (!std::getline(stream, line)) return false;
        line += '\n';
        ++line_number;
        return true;
    }
    Status check() const {
        if (!stream.bad()) return {};
        return error(SqlState::kIoError, "could not read {}: {}", name, std::strerror(errno));
    }
};

class SqlShell {
  public:
    SqlShell(const SqlShellOptions& options, NodeClientOptions client)
        : options_(options), client_(std::move(client)) {}

    Status connect() {
        Result<PgConnection> opened = open_connection(client_, {{"client_encoding", "UTF8"}});
        if (!opened.ok() && opened.error().state() == SqlState::kInvalidPassword &&
            isatty(STDIN_FILENO)) {
            client_.password =
                ask_for_password(fmt::format("Password for user {}: ", client_.user));
            opened = open_connection(client_, {{"client_encoding", "UTF8"}});
        }
        connection_ = TRY(std::move(opened));
        return {};
    }

    /// Sends `text` as one query, as psql -c does. The data of COPY comes from standard input.
    Status run_command(const std::string& text) {
        ShellInput data{std::cin, "standard input"};
        return text.starts_with('\\') ? run_backslash(text) : run_query(text, data, false);
    }

    Status run_script(ShellInput input) {
        ScriptSplitter splitter;
        for (std::string line; !has_quit_ && read_statement_line(input, splitter, line);) {
            std::string_view rest = line;
            if (input.line_number == 1 && rest.starts_with("\xEF\xBB\xBF")) rest.remove_prefix(3);
            while (const std::optional<std::string> item =
                       splitter.next(rest, has_standard_strings()))
                TRY(run_script_item(*item, input));
        }
        TRY(input.check());
        const std::string last = splitter.finish();
        return last.empty() || input.prompts ? Status() : run_script_item(last, input);
    }

    bool has_quit() const { return has_quit_; }

  private:
    PGconn* connection() const { return connection_.get(); }
    Error connection_failure() const { return shell_failure(PQerrorMessage(connection())); }
    bool has_standard_strings() const {
        const char* value = PQparameterStatus(connection(), "standard_conforming_strings");
        return !value || std::string_view(value) == "on";
    }

    bool read_statement_line(ShellInput& input, const ScriptSplitter& splitter, std::string& line) {
        if (input.prompts) {
            std::printf("%s%s ", PQdb(connection()), splitter.is_inside() ? "->" : "=>");
            std::fflush(stdout);
        }
        return input.read_line(line);
    }

    Status run_script_item(const std::string& item, ShellInput& input) {
        const std::uint64_t line_number = input.line_number;
        Status ran = item.starts_with('\\') ? run_backslash(item) : run_query(item, input, true);
        if (ran.ok()) return ran;
        if (!input.prompts)
            return shell_failure(
                       fmt::format("{}:{}: {}", input.name, line_number, ran.error().message()))
                .hint(ran.error().diagnostic().hint);
        if (PQstatus(connection()) != CONNECTION_OK) return ran;
        was_interrupted = false;
        report_failure(ran.error());
        return {};
    }

    /// Supports the commands that dumps and first steps need.
    Status run_backslash(const std::string& text) {
        std::istringstream words(text);
        std::string name, argument, more;
        words >> name >> argument;
        std::getline(words >> std::ws, more);
        // pg_dump uses these two to keep a malicious server from injecting commands.
        if (!restriction_key_.empty()) {
            if (name != "\\unrestrict" || argument != restriction_key_)
                return shell_failure(
                    "backslash commands are restricted; only \\unrestrict is allowed");
            restriction_key_.clear();
        } else if (name == "\\restrict" && !argument.empty()) {
            restriction_key_ = argument;
        } else if (name == "\\q") {
            has_quit_ = true;
        } else if (name == "\\set" && argument == "ON_ERROR_STOP" &&
                   (more == "on" || more == "1" || more == "true")) {
            return {};  // scripts always stop at an error
        } else if (name == "\\password" && argument.empty()) {
            return change_password();
        } else if ((name == "\\c" || name == "\\connect") && !argument.empty() && more.empty()) {
            return change_database(argument);
        } else {
            return error(SqlState::kFeatureNotSupported, "this form of {} needs psql", name)
                .hint(
                    "`aerolith sql` supports only \\connect NAME, \\password and \\q. In place of "
                    "\\copy, use COPY with STDIN or STDOUT.");
        }
        return {};
    }

    Status change_database(std::string name) {
        if (name.size() > 2 && name.starts_with('"') && name.ends_with('"'))
            name = name.substr(1, name.size() - 2);
        if (name.find_first_of("\"'=:;") != name.npos)
            return not_supported("\\connect with a connection string or with quotes in a name");
        // The first connection's parameters may have come from a URL.
        std::vector<std::pair<std::string, std::string>> parameters;
        PQconninfoOption* const used = PQconninfo(connection());
        for (const PQconninfoOption* each = used; each && each->keyword; ++each)
            if (each->val) parameters.emplace_back(each->keyword, each->val);
        PQconninfoFree(used);
        parameters.emplace_back("dbname", name);
        NodeClientOptions client = client_;
        client.database = name;
        connection_ = TRY(open_connection(client, parameters));
        return {};
    }

    /// Sends a verifier, so that the password reaches no log.
    Status change_password() {
        const std::string password = ask_for_password("Enter new password: ");
        if (password.empty() || password != ask_for_password("Enter it again: "))
            return shell_failure("the passwords are empty or do not match");
        const std::unique_ptr<char, decltype(&PQfreemem)> verifier(
            PQencryptPasswordConn(connection(), password.c_str(), "", "scram-sha-256"), PQfreemem);
        if (!verifier) return connection_failure();
        return run_command(fmt::format("ALTER ROLE CURRENT_USER PASSWORD '{}'", verifier.get()));
    }

    /// `is_script` means that a line with only `\.` ends the data of COPY.
    Status run_query(const std::string& sql, ShellInput& data, bool is_script) {
        if (was_interrupted) return shell_failure("interrupted");
        if (sql.find('\0') != sql.npos) return shell_failure("the statement contains a zero byte");
        if (!PQsendQuery(connection(), sql.c_str())) return connection_failure();
        const std::unique_ptr<PGcancel, decltype(&PQfreeCancel)> cancel(PQgetCancel(connection()),
                                                                        PQfreeCancel);
        running_statement = cancel.get();
        Status outcome = take_results(data, is_script);
        running_statement = nullptr;
        TRY(flush_shell_output());
        return outcome;
    }

    Status take_results(ShellInput& data, bool is_script) {
        std::string failures;
        bool was_copy_out = false;
        while (const ShellResult result{PQgetResult(connection()), PQclear}) {
            const ExecStatusType status = PQresultStatus(result.get());
            if (status == PGRES_TUPLES_OK)
                TRY(write_shell_output(result_text(result.get(), options_.layout)));
            else if (status == PGRES_COPY_IN)
                TRY(send_copy_data(data, is_script && !PQbinaryTuples(result.get())));
            else if (status == PGRES_COPY_OUT)
                TRY(receive_copy_data());
            else if (status == PGRES_COMMAND_OK && !options_.is_quiet && !was_copy_out)
                TRY(write_shell_output(fmt::format("{}\n", PQcmdStatus(result.get()))));
            else if (status != PGRES_COMMAND_OK && status != PGRES_EMPTY_QUERY)
                failures += PQresultErrorMessage(result.get());
            was_copy_out = status == PGRES_COPY_OUT;
        }
        return failures.empty() ? Status() : shell_failure(failures);
    }

    Status send_copy_data(ShellInput& data, bool is_inline) {
        std::string chunk;
        const auto read_chunk = [&] {
            if (is_inline) return data.read_line(chunk) && chunk != "\\.\n" && chunk != "\\.\r\n";
            chunk.resize(64 * 1024);
            data.stream.read(chunk.data(), std::ssize(chunk));
            chunk.resize(static_cast<std::size_t>(data.stream.gcount()));
            return !chunk.empty();
        };
        while (!was_interrupted && read_chunk())
            if (PQputCopyData(connection(), chunk.data(), static_cast<int>(chunk.size())) < 0)
                break;
        const char* failure = was_interrupted     ? "interrupted"
                              : data.stream.bad() ? "could not read the input"
                                                  : nullptr;
        // The next result has the error, unless the connection is lost.
        if (PQputCopyEnd(connection(), failure) < 0 && PQstatus(connection()) != CONNECTION_OK)
            return connection_failure();
        return {};
    }

    Status receive_copy_data() {
        char* bytes = nullptr;
        int size = 0;
        while ((size = PQgetCopyData(connection(), &bytes, 0)) > 0) {
            const std::unique_ptr<char, decltype(&PQfreemem)> owned(bytes, PQfreemem);
            TRY(write_shell_output({bytes, static_cast<std::size_t>(size)}));
        }
        return size == -1 ? Status() : connection_failure();
    }

    const SqlShellOptions& options_;
    NodeClientOptions client_;
    PgConnection connection_{nullptr, PQfinish};
    std::string restriction_key_;
    bool has_quit_ = false;
};

Status run_shell_input(SqlShell& shell, const SqlShellOptions::Input& input) {
    if (!input.is_file) return shell.run_command(input.text);
    if (input.text == "-") return shell.run_script({std::cin, "stdin"});
    std::ifstream file(input.text, std::ios::binary);
    if (!file)
        return error(SqlState::kIoError, "could not open file \"{}\": {}", input.text,
                     std::strerror(errno));
    return shell.run_script({file, input.text});
}

}  // namespace

Status run_sql_shell(const SqlShellOptions& options) {
    // With C's buffering, std::cin would report a read error as the end of the input.
    std::ios::sync_with_stdio(false);
    const NodeClientOptions client = TRY(resolve_server(options.client));
    const bool prompts = options.inputs.empty() && isatty(STDIN_FILENO);
    if (prompts) replace_by_psql(options, client);
    SqlShell shell(options, client);
    TRY(shell.connect());
    signal(SIGINT, interrupt_shell);
    if (prompts)
        fmt::print(
            "End statements with \";\", and quit with \\q. Install psql for line editing and "
            "\\d.\n");
    if (options.inputs.empty()) return shell.run_script({std::cin, "stdin", prompts});
    for (const SqlShellOptions::Input& input : options.inputs)
        if (!shell.has_quit()) TRY(run_shell_input(shell, input));
    return {};
}

}  // namespace aerolith
