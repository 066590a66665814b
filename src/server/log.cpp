#include "server/log.h"

#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <filesystem>

#include "common/clip_text.h"
#include "runtime/clock.h"
#include "server/log_budget.h"
#include "server/log_format.h"
#include "session/settings/log_file.h"

namespace aerolith {
namespace {

/// The number of rotated files to keep in addition to the current one.
constexpr std::size_t kOlderLogFiles = 9;

struct LogFile {
    std::string path;  // empty: standard error
    std::size_t max_bytes = 0;
    bool operator==(const LogFile&) const = default;
};

std::shared_ptr<spdlog::logger> open_logger(const LogFile& file) {
    spdlog::sink_ptr sink = std::make_shared<spdlog::sinks::stderr_sink_mt>();
    if (!file.path.empty())
        sink = std::make_shared<spdlog::sinks::rotating_file_sink_mt>(file.path, file.max_bytes,
                                                                      kOlderLogFiles);
    auto logger = std::make_shared<spdlog::logger>("aerolith", std::move(sink));
    logger->set_pattern("%v");
    logger->flush_on(spdlog::level::info);
    return logger;
}

struct LogTarget {
    LogFile file;
    std::shared_ptr<spdlog::logger> logger = open_logger({});
    bool is_json = false;
    std::string prefix = "%m [%p] ";
    std::size_t max_field_bytes = 0;  // 0 means no limit, also in the next member
    std::int64_t bytes_per_minute = 0;
};

struct ServerLog {
    std::shared_ptr<const LogTarget> current() {
        const std::lock_guard lock(mutex);
        return target;
    }

    std::atomic<Severity> least = Severity::kLog;
    std::mutex mutex;
    std::shared_ptr<const LogTarget> target = std::make_shared<LogTarget>();
    LogBudget budget;
};

/// Never destroyed: threads may log while the process ends.
ServerLog& server_log() {
    static ServerLog& log = *new ServerLog;
    return log;
}

std::string shortened(std::string_view text, std::size_t max_bytes) {
    if (max_bytes == 0 || text.size() <= max_bytes) return std::string(text);
    const std::string_view kept = clip_text(text, max_bytes);
    return fmt::format("{}... ({} more bytes)", kept, text.size() - kept.size());
}

std::string log_text(const LogMessage& record, const LogTarget& target) {
    Diagnostic diagnostic = record.diagnostic;
    for (std::string* field : {&diagnostic.message, &diagnostic.detail, &diagnostic.hint,
                               &diagnostic.internal_query, &diagnostic.context})
        *field = shortened(*field, target.max_field_bytes);
    const std::string statement = shortened(record.statement, target.max_field_bytes);
    if (statement != record.statement) diagnostic.position = -1;
    const LogMessage shown{diagnostic, statement, record.session};
    const std::int64_t now = system_clock().wall_micros();
    return target.is_json ? json_log_line(shown, now) : text_log_lines(shown, target.prefix, now);
}

void write_text(Severity severity, const std::string& text, std::string_view charged_to) {
    if (severity < server_log().least) return;
    const SqlState state = severity >= Severity::kError     ? SqlState::kSystemError
                           : severity == Severity::kWarning ? SqlState::kWarning
                                                            : SqlState::kSuccessfulCompletion;
    write_log_message(
        {{.severity = severity, .state = state, .message = text}, {}, nullptr, charged_to});
}

}  // namespace

void start_log(const std::string& level) {
    server_log().least = level == "debug"     ? Severity::kDebug
                         : level == "warning" ? Severity::kWarning
                         : level == "error"   ? Severity::kError
                                              : Severity::kLog;
}

void configure_log(const SettingFiles& settings, const std::string& data_directory) {
    LogTarget target = *server_log().current();
    target.is_json = settings.value("log_destination") == "jsonlog";
    target.prefix = settings.value("log_line_prefix");
    target.max_field_bytes = static_cast<std::size_t>(settings.integer("aerolith.log_max_length"));
    target.bytes_per_minute = settings.integer("aerolith.log_rate_limit") * 1024;
    LogFile file;
    if (const std::string path = log_file_path(settings); !path.empty()) {
        file.path = std::filesystem::path(data_directory) / path;
        const auto kilobytes = static_cast<std::size_t>(settings.integer("log_rotation_size"));
        file.max_bytes = kilobytes == 0 ? SIZE_MAX : kilobytes * 1024;
    }
    if (file != target.file) {
        try {
            target.logger = open_logger(file);
            target.file = file;
            write_log(Severity::kLog, "redirecting log output to " +
                                          (file.path.empty() ? "standard error" : file.path));
        } catch (const spdlog::spdlog_ex& failure) {
            write_log(
                Severity::kError,
                fmt::format("could not open the log file, keeping the current log destination: {}",
                            failure.what()));
        }
    }
    const std::lock_guard lock(server_log().mutex);
    server_log().target = std::make_shared<LogTarget>(std::move(target));
}

void write_log(Severity severity, const std::string& text) {
    write_text(severity, text, {});
}

void write_connection_log(Severity severity, const std::string& text) {
    write_text(severity, text, "clients without a session");
}

void write_log_message(const LogMessage& record) {
    using Verdict = LogBudget::Verdict;
    const std::shared_ptr<const LogTarget> target = server_log().current();
    const std::string text = log_text(record, *target);
    Verdict verdict = Verdict::kWrite;
    if (!record.charged_to.empty() && target->bytes_per_minute > 0) {
        const std::lock_guard lock(server_log().mutex);
        verdict =
            server_log().budget.charge(record.charged_to, std::ssize(text),
                                       target->bytes_per_minute, system_clock().monotonic_nanos());
    }
    if (verdict != Verdict::kOmit)
        target->logger->log(spdlog::level::info, spdlog::string_view_t(text));
    if (verdict == Verdict::kWriteLast)
        write_log_message(
            {{.severity = Severity::kWarning,
              .state = SqlState::kWarning,
              .message = fmt::format("omitting the errors and notices of {} for up to a minute",
                                     record.charged_to),
              .hint = "To log more of them, raise aerolith.log_rate_limit."}});
}

}  // namespace aerolith
