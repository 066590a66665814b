#include "server/log.h"

#include <spdlog/sinks/rotating_file_sink.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <filesystem>

#include "runtime/clock.h"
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
};

struct ServerLog {
    std::shared_ptr<const LogTarget> current() {
        const std::lock_guard lock(mutex);
        return target;
    }

    std::atomic<Severity> least = Severity::kLog;
    std::mutex mutex;
    std::shared_ptr<const LogTarget> target = std::make_shared<LogTarget>();
};

/// Never destroyed: threads may log while the process ends.
ServerLog& server_log() {
    static ServerLog& log = *new ServerLog;
    return log;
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
    if (severity < server_log().least) return;
    const SqlState state = severity >= Severity::kError     ? SqlState::kSystemError
                           : severity == Severity::kWarning ? SqlState::kWarning
                                                            : SqlState::kSuccessfulCompletion;
    write_log_message({{.severity = severity, .state = state, .message = text}});
}

void write_log_message(const LogMessage& record) {
    const std::shared_ptr<const LogTarget> target = server_log().current();
    const std::int64_t now = system_clock().wall_micros();
    const std::string text =
        target->is_json ? json_log_line(record, now) : text_log_lines(record, target->prefix, now);
    target->logger->log(spdlog::level::info, spdlog::string_view_t(text));
}

}  // namespace aerolith
