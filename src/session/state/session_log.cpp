#include "session/state/session_log.h"

#include <boost/algorithm/string/replace.hpp>
#include <random>

#include "common/clip_text.h"
#include "ddl/tables/storage_clauses.h"
#include "parser/ast/copy.h"
#include "parser/ast/explain.h"
#include "parser/ast/prepare.h"
#include "parser/hide_secrets.h"
#include "session/feature.h"
#include "session/state/backend_process.h"
#include "session/state/portals.h"
#include "session/state/session_settings.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// The values of log_statement. Each level includes the previous ones.
enum class StatementLevel : std::uint8_t { kDdl, kMod, kAll };

StatementLevel level_of(const ast::Statement& statement, PreparedStatements& prepared) {
    using Kind = ast::StatementKind;
    switch (statement.kind) {
        case Kind::kSelect:
            return statement.as<ast::SelectStatement>().into ? StatementLevel::kDdl
                                                             : StatementLevel::kAll;
        case Kind::kInsert:
        case Kind::kUpdate:
        case Kind::kDelete:
        case Kind::kMerge:
        case Kind::kTruncate:
            return StatementLevel::kMod;
        case Kind::kCopy:
            return statement.as<ast::CopyStatement>().is_from ? StatementLevel::kMod
                                                              : StatementLevel::kAll;
        case Kind::kPrepare:
            return level_of(*statement.as<ast::PrepareStatement>().query, prepared);
        case Kind::kExecute: {
            const Result<PreparedPtr> found =
                prepared.find(statement.as<ast::ExecuteStatement>().name);
            return found.ok() && (*found)->is_query ? level_of(*(*found)->raw->statement, prepared)
                                                    : StatementLevel::kAll;
        }
        case Kind::kExplain: {
            const auto& explain = statement.as<ast::ExplainStatement>();
            const bool runs = std::ranges::any_of(explain.options, [](const ast::Option& option) {
                return option.name == "analyze" && option_is_on(option);
            });
            return runs ? level_of(*explain.statement, prepared) : StatementLevel::kAll;
        }
        case Kind::kAlterSystem:
            return StatementLevel::kDdl;
        case Kind::kVacuum:
        case Kind::kCheckpoint:
        case Kind::kReindex:
            return StatementLevel::kAll;
        default:
            if (const FeatureStatement* added = find_feature_statement(statement.kind);
                added && added->is_ddl)
                return StatementLevel::kDdl;
            return find_utility(statement.kind) ? StatementLevel::kDdl : StatementLevel::kAll;
    }
}

std::string duration_text(std::int64_t nanos) {
    return fmt::format("duration: {:.3f} ms", static_cast<double>(nanos) / 1e6);
}

bool has_taken(std::int64_t nanos, std::int64_t min_millis) {
    return min_millis >= 0 && nanos >= min_millis * 1'000'000;
}

[[gnu::noinline]] bool is_in_log_sample(double rate) {
    thread_local std::minstd_rand generator(std::random_device{}());
    return std::bernoulli_distribution(rate)(generator);
}

/// The transaction's start time is the seed, so all of its statements get the same result.
[[gnu::noinline]] bool is_in_sampled_transaction(const SessionSettings& settings) {
    const double rate = std::strtod(settings.value("log_transaction_sample_rate").c_str(), nullptr);
    if (rate == 0) return false;
    std::mt19937_64 generator(static_cast<std::uint64_t>(settings.format().now));
    return std::bernoulli_distribution(rate)(generator);
}

/// Returns whether a statement reaches log_min_duration_statement, or is in the sample of transactions or of shorter
/// statements.
bool is_slow_or_sampled(std::int64_t nanos, const SessionSettings& settings) {
    if (has_taken(nanos, settings.integer("log_min_duration_statement"))) return true;
    if (is_in_sampled_transaction(settings)) return true;
    if (!has_taken(nanos, settings.integer("log_min_duration_sample"))) return false;
    return is_in_log_sample(
        std::strtod(settings.value("log_statement_sample_rate").c_str(), nullptr));
}

void apply_log_verbosity(std::string_view verbosity, Diagnostic& diagnostic) {
    if (verbosity == "verbose")
        diagnostic.message = fmt::format("{}: {}", code_of(diagnostic), diagnostic.message);
    if (verbosity == "terse")
        diagnostic.detail = diagnostic.hint = diagnostic.internal_query = diagnostic.context = "";
}

/// Removes the parts of a message that can quote a statement with a credential.
Diagnostic without_secrets(Diagnostic diagnostic, bool statement_has_secrets) {
    const bool is_quoted = may_contain_secrets(diagnostic.context);
    if (is_quoted) diagnostic.context = "<hidden>";
    if (statement_has_secrets) diagnostic.position = -1;
    if (diagnostic.state == SqlState::kSyntaxError &&
        (statement_has_secrets || is_quoted || may_contain_secrets(diagnostic.internal_query)))
        diagnostic.message = "syntax error";
    diagnostic.internal_query = hide_secrets(diagnostic.internal_query);
    return diagnostic;
}

}  // namespace

bool SessionLog::passes(Severity severity, std::string_view setting) {
    // In the log LOG ranks above ERROR.
    constexpr std::string_view kLevels[] = {"debug5", "debug4", "debug3", "debug2",
                                            "debug1", "info",   "notice", "warning",
                                            "error",  "log",    "fatal",  "panic"};
    constexpr std::ptrdiff_t kRanks[] = {4, 9, 5, 6, 7, 8, 10, 11};  // by Severity
    return kRanks[static_cast<std::size_t>(severity)] >=
           std::ranges::find(kLevels, settings_.value(setting)) - std::begin(kLevels);
}

void SessionLog::report(const Diagnostic& diagnostic, std::string_view statement) {
    const bool is_limited = !settings_.boolean("is_superuser");
    write(diagnostic, statement, is_limited ? "role " + quoted_name(process_.options.user) : "");
}

void SessionLog::write(const Diagnostic& diagnostic, std::string_view statement,
                       std::string_view charged_to) {
    if (!passes(diagnostic.severity, "log_min_messages")) return;
    const SessionOptions& options = process_.options;
    const LogOrigin origin{process_.id,
                           options.user,
                           options.database,
                           settings_.value("application_name"),
                           options.client_address,
                           options.client_port,
                           process_.activity->backend_start,
                           ++lines_};
    const std::string shown = hide_secrets(statement);
    Diagnostic logged = without_secrets(diagnostic, shown != statement);
    apply_log_verbosity(settings_.value("log_error_verbosity"), logged);
    statement = passes(diagnostic.severity, "log_min_error_statement") ? shown : std::string_view();
    process_.node.options.log({logged, statement, &origin, charged_to});
}

void SessionLog::note(std::string message, std::string detail) {
    write({.severity = Severity::kLog,
           .state = SqlState::kSuccessfulCompletion,
           .message = std::move(message),
           .detail = std::move(detail)},
          {}, {});
}

void SessionLog::connected() {
    is_connected_ = true;
    if (!settings_.boolean("log_connections")) return;
    const SessionOptions& options = process_.options;
    note(fmt::format(
        "connection authorized: user={} database={}{}", options.user, options.database,
        options.application_name.empty() ? "" : " application_name=" + options.application_name));
}

void SessionLog::disconnected() {
    if (!is_connected_ || !settings_.boolean("log_disconnections")) return;
    const std::int64_t millis =
        (system_clock().wall_micros() - process_.activity->backend_start) / 1000;
    note(fmt::format(
        "disconnection: session time: {}:{:02}:{:02}.{:03} user={} database={} host={}{}",
        millis / 3'600'000, millis / 60'000 % 60, millis / 1000 % 60, millis % 1000,
        process_.options.user, process_.options.database, process_.options.client_address,
        process_.options.client_port < 0 ? ""
                                         : fmt::format(" port={}", process_.options.client_port)));
}

std::string SessionLog::parameters_of(const Portal& portal) {
    const std::int64_t longest = settings_.integer("log_parameter_max_length");
    std::string all;
    for (std::size_t i = 0; i < portal.parameters.size() && longest != 0; ++i) {
        all += fmt::format("{}${} = ", i == 0 ? "parameters: " : ", ", i + 1);
        const Value& value = portal.parameters[i];
        if (value.is_null()) {
            all += "NULL";
            continue;
        }
        // Use default formats: the session's look up names in a transaction, which may have ended.
        std::string text = printed_text(value, FormatSettings());
        const std::string shown(clip_text(text, static_cast<std::size_t>(longest)));
        all += fmt::format("'{}{}'", boost::replace_all_copy(shown, "'", "''"),
                           shown.size() < text.size() ? "..." : "");
    }
    return all;
}

void SessionLog::note_request(std::string_view before, const Request& request) {
    if (!request.portal)
        return note(fmt::format("{}statement: {}", before, hide_secrets(request.text)));
    const Portal& portal = *request.portal;
    const Prepared& prepared = *portal.statement;
    note(fmt::format("{}execute {}{}{}: {}", before,
                     prepared.name.empty() ? "<unnamed>" : prepared.name,
                     portal.name.empty() ? "" : "/", portal.name, hide_secrets(prepared.text)),
         parameters_of(portal));
}

void SessionLog::begins(const Request& request, std::span<const RawStatement> statements) {
    is_request_logged_ = false;
    if (!settings_.hot().logs_statements) return;
    const std::string& wanted = settings_.value("log_statement");
    const StatementLevel logged = wanted == "ddl"   ? StatementLevel::kDdl
                                  : wanted == "mod" ? StatementLevel::kMod
                                                    : StatementLevel::kAll;
    is_request_logged_ = std::ranges::any_of(statements, [&](const RawStatement& raw) {
        return level_of(*raw.statement, prepared_) <= logged;
    });
    if (is_request_logged_) note_request({}, request);
}

void SessionLog::ended(const Request& request, std::int64_t nanos) {
    const HotSettings& settings = settings_.hot();
    const bool is_slow =
        has_taken(nanos, settings.logged_statement_ms) && is_slow_or_sampled(nanos, settings_);
    if (is_slow && !is_request_logged_)
        note_request(duration_text(nanos) + "  ", request);
    else if (is_slow || settings.logs_durations)
        note(duration_text(nanos));
}

void SessionLog::plan(std::string_view query, std::span<const std::string> plan,
                      std::int64_t nanos) {
    note(fmt::format("{}  plan:\nQuery Text: {}\n{}", duration_text(nanos), query,
                     fmt::join(plan, "\n")));
}

}  // namespace aerolith
