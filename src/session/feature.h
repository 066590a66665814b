#pragma once

#include "catalog/index_methods.h"
#include "catalog/languages.h"
#include "functions/function.h"
#include "planner/call_macro.h"
#include "planner/from_item.h"
#include "session/backend/components.h"
#include "session/instance.h"
#include "session/node_hooks.h"

namespace aerolith {

struct BuiltInExtension;
struct FileFormat;

/// Executes a utility statement that needs the session or the client. Returns the command tag, or an empty string if
/// the handler has already sent it.
using SessionStatementHandler = Result<std::string> (*)(Backend& session,
                                                        const ast::Statement& statement,
                                                        std::string_view text, Client& client);

struct FeatureStatement {
    ast::StatementKind kind;
    SessionStatementHandler handler;
    /// Returns the result columns, if the statement can have any.
    std::vector<ResultField> (*fields)(const ast::Statement& statement) = nullptr;
    bool is_ddl = false;  ///< logged under log_statement = ddl
};

/// A kind of durable job. Exactly one of the functions is set.
struct JobKind {
    std::string_view name;
    /// Runs in a session with the database, role and settings of the job's origin, and with an open transaction.
    Status (*resume)(Backend& session, DurableJob& job) = nullptr;
    /// Runs without a session, and blocks the calling thread.
    void (*run)(DurableJob& job, Instance& instance) = nullptr;
};

/// Answers the requests that a feature sends to its instances on other nodes, also while the node starts or stops.
/// `caller` is the number of the node that has sent the request.
struct NodeService {
    std::string_view name;
    Result<std::string> (*serve)(std::uint64_t caller, std::string_view body,
                                 Instance::Parts& node);
    std::size_t max_request_bytes = 1 << 20;  ///< a longer request fails with 54000

    /// Returns the message for PeerService::kSessions that calls `serve` with `body`.
    std::string request(std::string_view body) const;
};

/// Everything that a folder of src/features adds to the server. See src/features/README.md. The callbacks that
/// receive a Backend are usually made by with_components().
struct Feature {
    std::vector<std::span<const FunctionSpec>> functions = {};
    std::vector<std::span<const SetFunctionSpec>> set_functions = {};
    std::vector<BuiltInExtension (*)()> extensions = {};
    std::vector<IndexMethod> index_methods = {};
    std::vector<Language> languages = {};
    std::vector<CallMacro> call_macros = {};
    std::vector<const FileFormat*> file_formats = {};
    std::vector<FromItem> from_items = {};
    std::vector<FeatureStatement> statements = {};
    std::vector<JobKind> jobs = {};
    std::vector<NodeService> node_services = {};
    std::unique_ptr<NodeHooks> (*node_hooks)(Instance& instance) = nullptr;
    std::unique_ptr<SessionHooks> (*session_hooks)(Backend& session) = nullptr;
    /// Validates a value of any setting, also in the configuration files.
    Status (*check_setting)(std::string_view name, std::string_view value) = nullptr;

    // At most one feature provides each of the following.
    /// Implements Session::open_replication().
    Result<std::unique_ptr<ReplicationCommands>> (*open_replication)(std::unique_ptr<CopyBoth> link,
                                                                     Backend& session) = nullptr;
    /// Implements foreign_scan_routine().
    Result<std::unique_ptr<SetSource>> (*scan_foreign_table)(
        Backend& session, std::span<const Value> arguments) = nullptr;
    /// Implements cold_scan_routine().
    decltype(scan_foreign_table) scan_cold_table = nullptr;
};

/// Adds a feature to this process. REQUIRES: no other thread is running, and no SQL function has been looked up.
void install_feature(Feature feature);
std::span<const Feature> installed_features();

/// Returns a member of the first feature that sets it, or nullptr.
template <class Pointer>
Pointer find_feature_part(Pointer Feature::*member) {
    for (const Feature& feature : installed_features())
        if (feature.*member) return feature.*member;
    return nullptr;
}
/// Returns the entry for a kind of statement, or nullptr.
const FeatureStatement* find_feature_statement(ast::StatementKind kind);
/// Serves SessionRequest::kNodeService. Fails with 08P01 if no feature has the service.
Result<std::string> serve_node_service(std::uint64_t caller, std::string_view request,
                                       Instance::Parts& node);

/// Implements Feature::node_hooks or Feature::session_hooks with the constructor of `Hooks`.
template <class Hooks>
std::unique_ptr<NodeHooks> make_node_hooks(Instance& instance) {
    if constexpr (std::is_constructible_v<Hooks, Instance&>)
        return std::make_unique<Hooks>(instance);
    else
        return std::make_unique<Hooks>(instance.parts());
}
/// `Components` are the parameter types of the constructor; see component_of().
template <class Hooks, class... Components>
std::unique_ptr<SessionHooks> make_session_hooks([[maybe_unused]] Backend& session) {
    return std::make_unique<Hooks>(component_of<Components>(session)...);
}

}  // namespace aerolith
