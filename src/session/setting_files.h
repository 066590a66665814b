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

/// A line of a file of settings that says something.
struct FileSetting {
    std::string file;
    int line = 0;
    std::string name, value;  // both empty: it could not be read
    bool applied = false;     // it is right, and no later one is about the same
    std::string error;
};

/// name = value, as the PostgreSQL 15 manual has it (20.1.2); names and values are not looked at.
std::vector<FileSetting> parse_setting_file(const std::string& file, std::string_view text);
/// Fails for those that say how the server was started, and for those that it does not follow.
Status check_may_be_in_files(std::string_view name);
/// try_setting() for the files, which may also have what no session can set.
Result<std::string> try_file_setting(std::string_view name, std::optional<std::string_view> value);

/// postgresql.conf in a node's data directory, and postgresql.auto.conf, which ALTER SYSTEM writes
/// and which has the last word. Thread-safe.
class SettingFiles {
  public:
    using Values = std::map<std::string, std::string>;

    /// `given`: on the command line; they outrank both files. `loaded` hears of each reload.
    SettingFiles(Disk& disk, const std::string& directory, Values given = {},
                 std::function<void(const SettingFiles&)> loaded = {});

    /// Writes the first of them if it is not there, and reloads.
    Status open();
    /// As they are now.
    Result<std::vector<FileSetting>> read() const;
    /// Makes them what sessions go by. F0000 with the first line that is wrong, and nothing changes.
    Status reload();
    /// No value: its line goes. It takes effect with the next reload.
    Status alter(const std::string& name, const std::optional<std::string>& value);
    Status reset_all();

    const std::string& main_file() const { return main_file_; }
    /// Another one with each reload.
    std::uint64_t generation() const { return generation_.load(std::memory_order_acquire); }
    Values values() const;
    /// The line by which it was last given a value; nothing: by none, or by the command line.
    std::optional<FileSetting> source_of(std::string_view name) const;
    /// Of the last reload, in microseconds of Unix.
    std::int64_t loaded_at() const { return loaded_at_.load(); }
    /// As Settings has them, for what the server does beside its sessions. REQUIRES: it is known.
    std::string value(std::string_view name) const;
    std::int64_t integer(std::string_view name) const { return std::stoll(value(name)); }

  private:
    Result<std::vector<FileSetting>> lines_of(const std::string& file) const;
    Status write_altered(const std::vector<FileSetting>& settings);

    Disk& disk_;
    const std::string main_file_, altered_file_;
    const Values given_;
    const std::function<void(const SettingFiles&)> loaded_;
    std::mutex files_mutex_;    // of who writes or reloads; taken first
    mutable std::mutex mutex_;  // of the values
    Values values_;
    std::vector<FileSetting> lines_;
    std::atomic<std::int64_t> loaded_at_{0};
    std::atomic<std::uint64_t> generation_{0};
};

}  // namespace aerolith
