#include <unistd.h>
#include <CLI/CLI.hpp>
#include <sstream>
#include "server/commands.h"
#include "server/doc/actions.h"
#include "server/doc/output.h"
#include "server/first_login.h"
#include "server/report.h"

namespace aerolith {

namespace {

constexpr const char* kDocFooter =
    R"(The credentials are an API token in AEROLITH_TOKEN, or the password of --user in AEROLITH_PASSWORD.
Without --url, the command finds the server on this machine, and uses its generated password.

Example, after `aerolith start --api-port 8080`:
  aerolith doc create people
  aerolith doc put people ada '{"name": "Ada", "born": 1815}'
  aerolith doc query people '{"born": {"$lt": 1900}}')";

/// Registers the subcommands of `aerolith doc`, which share one set of options.
class DocCommands {
  public:
    DocCommands(CLI::App& parent, int& exit_code) : parent_(parent), exit_code_(exit_code) {
        // With CLI11's envname(), the subcommands that do not run would overwrite the shared options.
        options_->user = environment_value("AEROLITH_USER", "postgres");
        options_->password = environment_value("AEROLITH_PASSWORD");
        options_->ca_file = environment_value("AEROLITH_CA_FILE");
        std::istringstream urls(environment_value("AEROLITH_URL"));
        for (std::string url; std::getline(urls, url, ',');)
            if (!url.empty()) options_->urls.push_back(url);
        options_->format = isatty(STDOUT_FILENO) ? "table" : "json";
        options_->progress = isatty(STDERR_FILENO) != 0;
    }

    void add_document_commands() {
        text(on_collection("create", "Create a collection", doc::run_create), "definition",
             options_->json, "JSON object with schema, indexes, ttl, replicas and ledger");
        remote("list", "List the collections", doc::run_list);

        CLI::App& put = on_document("put", "Insert or replace a document", doc::run_put);
        text(put, "document", options_->json, "JSON object; the default is standard input");
        put.add_flag("--if-absent", options_->if_absent, "Fail if the document exists");
        add_encryption(put);
        // A merge would mix the members of the old and the new sealed value.
        put.add_flag("--merge", options_->merge, "Apply the document as a merge patch")
            ->excludes("--encrypt");

        CLI::App& get = on_document("get", "Print a document", doc::run_get);
        get.add_flag("--etag", options_->etag, "Print only the ETag");
        add_key(get);
        on_document("delete", "Delete a document", doc::run_delete);
    }

    void add_stream_commands() {
        add_query(formatted("query", "Print the documents that match a filter", doc::run_query));
        text(formatted("aggregate", "Print the result of an aggregation pipeline",
                       doc::run_aggregate),
             "pipeline", options_->json, R"(JSON array of stages, such as [{"$count": "n"}])")
            ->required();

        CLI::App& watch = formatted("watch", "Print changes as they are committed", doc::run_watch);
        add_filter(watch);
        add_key(watch);
        text(watch, "--resume", options_->resume,
             "Continue after the event with this resume token");
        watch.add_option("--limit", options_->limit, "Exit after this many events")
            ->check(CLI::PositiveNumber);

        CLI::App& load = formatted("import", "Store the documents of a file, in one transaction",
                                   doc::run_import);
        text(
            load, "file", options_->file,
            "File with one document per line, with a JSON array, or from mongodump; the default is "
            "standard input");
        load.add_flag("--bson", options_->bson,
                      "Read a file from mongodump; the default for *.bson and *.bson.gz");
        load.add_flag("--create", options_->create, "Create the collection if it does not exist");
        load.add_flag("--replace", options_->replace, "Replace the documents whose _id exists");
        add_encryption(load);
        add_progress(load);

        CLI::App& save = on_collection("export", "Print one document per line, from one snapshot",
                                       doc::run_export);
        add_query(save);
        add_progress(save);
    }

    void add_key_commands() {
        text(local("keygen", "Create a key file, and print its public key", doc::run_keygen),
             "file", options_->file, "Key file")
            ->required();
        text(local("public-key", "Print the public key of a key file", doc::run_public_key), "file",
             options_->file, "Key file")
            ->required();
        list(resealing("share", "Let other keys decrypt your sealed fields"), "--with",
             options_->share, "Public keys to add")
            ->required();
        CLI::App& rekey = resealing("rekey", "Encrypt your sealed fields again, under new keys");
        text(rekey, "--new-key", options_->new_key_file, "Key file that replaces --key");
        list(rekey, "--revoke", options_->revoke, "Public keys to remove");
    }

  private:
    using Action = Status (*)(doc::Invocation&);

    /// Without a URL, uses the API of the default server and, for role postgres, its generated password.
    static Status choose_server(doc::DocOptions& options) {
        if (!options.urls.empty()) return {};
        const Result<LocalServer> local = choose_local_server({}, 0);
        if (!local.ok() || local->api_url.empty())
            return Error(SqlState::kConnectionFailure,
                         "found no server with an HTTP API on this machine")
                .hint("Start the server with --api-port 8080, or pass --url.");
        options.urls = {local->api_url};
        if (options.password.empty() && options.user == "postgres" &&
            environment_value("AEROLITH_TOKEN").empty())
            options.password = read_generated_password(local->directory);
        return {};
    }

    static Status invoke(Action action, doc::DocOptions options, bool is_remote) {
        if (is_remote) TRY(choose_server(options));
        doc::FieldCipher cipher = TRY(doc::FieldCipher::load(options));
        doc::Invocation call{options, doc::ApiClient(options), std::move(cipher)};
        TRY(action(call));
        return doc::flush_output();
    }

    /// An unset shell variable must not turn off a filter, a precondition or encryption.
    static std::string reject_empty(const std::string& value) {
        return value.empty() ? "must not be empty" : "";
    }

    static CLI::Option* text(CLI::App& command, const char* name, std::string& value,
                             const char* help) {
        return command.add_option(name, value, help)->check(reject_empty);
    }

    static CLI::Option* list(CLI::App& command, const char* name, std::vector<std::string>& values,
                             const char* help) {
        return command.add_option(name, values, help)
            ->delimiter(',')
            ->allow_extra_args(false)
            ->check(reject_empty);
    }

    CLI::App& local(const char* name, const char* help, Action action, bool is_remote = false) {
        return *parent_.add_subcommand(name, help)
                    ->callback([action, is_remote, options = options_, &exit_code = exit_code_] {
                        exit_code = report_outcome(invoke(action, *options, is_remote));
                    });
    }

    CLI::App& remote(const char* name, const char* help, Action action) {
        CLI::App& command = local(name, help, action, true);
        list(command, "--url", options_->urls,
             "URL of the API, or the URLs of several nodes (default: AEROLITH_URL, or the server "
             "on this machine)");
        text(command, "-U,--user", options_->user,
             "Role for password authentication (AEROLITH_USER)")
            ->capture_default_str();
        text(command, "--ca-file", options_->ca_file,
             "Certificate that signed the server's (AEROLITH_CA_FILE)");
        return command;
    }

    CLI::App& on_collection(const char* name, const char* help, Action action) {
        CLI::App& command = remote(name, help, action);
        text(command, "collection", options_->collection, "Name of the collection")->required();
        return command;
    }

    CLI::App& formatted(const char* name, const char* help, Action action) {
        CLI::App& command = on_collection(name, help, action);
        text(command, "--format", options_->format,
             "Output format; the default is a table only on a terminal")
            ->check(CLI::IsMember({"table", "json"}));
        return command;
    }

    CLI::App& on_document(const char* name, const char* help, Action action) {
        CLI::App& command = formatted(name, help, action);
        text(command, "id", options_->id, "Id of the document")->required();
        text(command, "--if-match", options_->if_match, "Fail unless the document has this ETag");
        return command;
    }

    CLI::App& resealing(const char* name, const char* help) {
        CLI::App& command = formatted(name, help, doc::run_rekey);
        add_filter(command);
        add_key(command)->required();
        add_progress(command);
        return command;
    }

    void add_filter(CLI::App& command) {
        text(command, "filter", options_->filter, "MongoDB-style filter");
    }

    void add_query(CLI::App& command) {
        add_filter(command);
        text(command, "--jsonpath", options_->jsonpath, "SQL/JSON path that documents must match");
        text(command, "--sort", options_->sort, R"(Sort order, such as {"born": -1})");
        text(command, "--projection", options_->projection,
             R"(Fields to print, such as {"name": 1})");
        command.add_option("--limit", options_->limit, "Maximum number of documents")
            ->check(CLI::PositiveNumber);
        add_key(command);
    }

    CLI::Option* add_key(CLI::App& command) {
        return text(command, "--key", options_->key_file, "Key file for sealed fields");
    }

    void add_encryption(CLI::App& command) {
        CLI::Option* fields = list(command, "--encrypt", options_->encrypt,
                                   "Fields to seal, such as ssn,card.number");
        fields->needs(add_key(command)->needs(fields));
        list(command, "--share", options_->share, "Other public keys that can decrypt the fields")
            ->needs(fields);
        command
            .add_flag("--allow-missing", options_->allow_missing,
                      "Accept documents that lack a field to seal")
            ->needs(fields);
    }

    void add_progress(CLI::App& command) {
        command.add_flag("--progress,!--no-progress", options_->progress,
                         "Show a progress bar; the default on a terminal");
    }

    CLI::App& parent_;
    int& exit_code_;
    const std::shared_ptr<doc::DocOptions> options_ = std::make_shared<doc::DocOptions>();
};

}  // namespace

void add_doc_command(CLI::App& app, int& exit_code) {
    CLI::App* command =
        app.add_subcommand("doc", "Store, find, watch and encrypt documents over HTTP");
    command->footer(kDocFooter)->require_subcommand(1);
    DocCommands commands(*command, exit_code);
    commands.add_document_commands();
    commands.add_stream_commands();
    commands.add_key_commands();
}

}  // namespace aerolith
