#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/disk.h"

namespace aerolith {

/// A line of a configuration file that is neither blank nor a comment.
struct FileSetting {
    std::string file;
    int line = 0;
    std::string name, value;  // both empty if the line has a syntax error
    bool applied = false;     // valid, and not overridden by a later line
    std::string error;
};

/// Parses lines of the form name = value (PostgreSQL 15 manual, 20.1.2). Does not validate the names or values.
std::vector<FileSetting> parse_setting_file(const std::string& file, std::string_view text);
/// Returns the line that sets `name` to `value`, with its line break.
std::string setting_file_line(std::string_view name, std::string_view value);
/// Fails with 0A000 if `name` cannot be set in a configuration file, because it is a startup option or the server
/// ignores it.
Status check_may_be_in_files(std::string_view name);
/// Like try_setting(), but for configuration files, which may also contain server-wide settings.
Result<std::string> try_file_setting(std::string_view name, std::optional<std::string_view> value);

/// The configuration files in a node's data directory: postgresql.conf, postgresql.cluster.conf, and
/// postgresql.auto.conf, which ALTER SYSTEM writes. A later file takes precedence. Thread-safe.
class SettingFiles {
  public:
    using Values = std::map<std::string, std::string>;

    /// `given` holds the command-line settings, which override the files. `loaded` is called after each successful
    /// reload.
    SettingFiles(Disk& disk, const std::string& directory, Values given = {},
                 std::function<void(const SettingFiles&)> loaded = {});

    /// Creates postgresql.conf if it is missing, and loads the files.
    Status open();
    /// Parses and validates the current contents of the files without applying them.
    Result<std::vector<FileSetting>> read() const;
    /// Reads the files and publishes their values to sessions. If a line is invalid, fails with F0000 for the first
    /// such line and changes nothing.
    Status reload();
    /// Sets `name` in postgresql.auto.conf, or removes it if `value` is nullopt. The change takes effect at the next
    /// reload.
    Status alter(const std::string& name, const std::optional<std::string>& value);
    /// Removes all settings from postgresql.auto.conf.
    Status reset_all();

    const std::string& main_file() const { return main_file_; }
    /// Returns a counter that each successful reload increments.
    std::uint64_t generation() const { return generation_.load(std::memory_order_acquire); }
    Values values() const;
    /// Returns the line that set `name` at the last reload, or nullopt if no line did or the command line overrides it.
    std::optional<FileSetting> source_of(std::string_view name) const;
    /// Returns the time of the last reload, in microseconds since the Unix epoch.
    std::int64_t loaded_at() const { return loaded_at_.load(); }
    /// Returns the server-wide value of `name` in canonical form, or its default. For use outside sessions.
    /// REQUIRES: `name` is a built-in setting.
    std::string value(std::string_view name) const;
    std::int64_t integer(std::string_view name) const { return std::stoll(value(name)); }

  private:
    Result<std::vector<FileSetting>> lines_of(const std::string& file) const;
    Status write_altered(const std::vector<FileSetting>& settings);

    Disk& disk_;
    const std::string main_file_, cluster_file_, altered_file_;
    const Values given_;
    const std::function<void(const SettingFiles&)> loaded_;
    std::mutex files_mutex_;    // serializes writes and reloads; lock it before mutex_
    mutable std::mutex mutex_;  // protects values_ and lines_
    Values values_;
    std::vector<FileSetting> lines_;
    std::atomic<std::int64_t> loaded_at_{0};
    std::atomic<std::uint64_t> generation_{0};
};

}  // namespace aerolith
