#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"
#include "types/format_settings.h"

namespace aerolith {

enum class SettingType : std::uint8_t { kBool, kInteger, kMode, kReal, kString, kEnum };
enum class SettingContext : std::uint8_t {
    kUser,
    kSuperuser,
    kFixed,
    kSuperuserFixed,
    kConnection,
    kReload,
    kServer,
    kInternal
};

/// One line of common/tables/settings.def.
struct SettingSpec {
    std::string_view name;
    SettingType type;
    std::string_view default_value;
    SettingContext context;
    std::string_view unit;
    double minimum, maximum;
    std::string_view choices;
    std::string_view summary;
    std::string_view category = "Customized Options";
};

std::span<const SettingSpec> all_settings();
/// By name in any case; null: there is none.
const SettingSpec* find_setting(std::string_view name);
/// Names and words of settings have no case.
bool same_setting_word(std::string_view a, std::string_view b);

/// False of those that say what the role or the transaction is.
bool is_of_session(const SettingSpec& spec);
/// Those that say something of the machine: superusers and members of pg_read_all_settings see them.
bool is_restricted(const SettingSpec& spec);
/// False of those that SHOW ALL and pg_settings leave out.
bool is_listed(const SettingSpec& spec);
/// Whether the value makes sense, for settings that are more than a number or a word.
Status check_setting(const SettingSpec& spec, std::string_view value);

/// Who has said what a setting is, the weakest first.
enum class SettingSource : std::uint8_t {
    kDefault,
    kFile,
    kDatabase,
    kRole,
    kRoleInDatabase,
    kClient,
    kSession
};

/// Values of one session in canonical text ("on", "4MB" as kilobytes "4096"), with what a rollback
/// restores.
class Settings {
  public:
    /// As SHOW prints it: "4MB", "1s".
    std::string show(const SettingSpec& spec) const;
    const std::string& value(std::string_view name) const;
    std::int64_t integer(std::string_view name) const;
    bool boolean(std::string_view name) const { return value(name) == "on"; }
    /// A setting by name in any case, those the session made up ("my.own") included; null: there is
    /// none.
    const SettingSpec* find(std::string_view name) const;
    /// The same, for setting it: a name with a dot comes into being.
    const SettingSpec* find_or_declare(std::string_view name);
    const std::string& initial_value(const SettingSpec& spec) const;

    /// Checks and sets. `is_local`: until the end of the transaction.
    Status set(const SettingSpec& spec, std::string_view value, bool is_local);
    Status reset(const SettingSpec& spec);
    void reset_all();
    /// What RESET goes back to, and the value unless the session has set another. Nothing happens
    /// where a stronger source has spoken. A name with a dot comes into being.
    Status set_initial(std::string_view name, std::string_view value,
                       SettingSource source = SettingSource::kClient);
    /// Those of the server's files, in the place of what they had before.
    void take_from_files(const std::map<std::string, std::string>& values);
    SettingSource source(const SettingSpec& spec) const;
    /// Those that somebody has given a value.
    std::vector<const SettingSpec*> chosen() const;
    void set_internal(std::string_view name, std::string value) {
        values_[std::string(name)] = std::move(value);
    }

    /// Transaction boundaries: local values end; a rollback undoes all changes since begin.
    void begin_transaction();
    void end_transaction(bool committed);
    /// Savepoints nest the same way.
    std::size_t savepoint_depth() const { return history_.size(); }
    void rollback_to(std::size_t depth);
    /// Otherwise than for the transaction only.
    bool was_set_since(std::size_t depth, const SettingSpec& spec) const;

    /// Raised when a value changes, for settings the session acts on; it may put the value in
    /// canonical form.
    std::function<Status(const SettingSpec&, std::string&)> on_change;
    /// Returns whether `on_change` is called for an earlier value, which it must not reject.
    bool is_restoring() const { return is_restoring_; }
    /// Decides whether the settings of superusers may be changed.
    std::function<bool()> is_superuser = [] { return false; };

  private:
    Status check_may_set(const SettingSpec& spec) const;
    Result<std::string> checked(const SettingSpec& spec, std::string_view value) const;
    Status restore(const SettingSpec& spec);
    Status assign(const SettingSpec& spec, std::string value);
    void assign_earlier(const SettingSpec& spec, std::string value);

    /// Those that are not what every session begins with.
    std::map<std::string, std::string, std::less<>> values_;
    std::map<std::string, std::unique_ptr<SettingSpec>, std::less<>> custom_;
    struct Initial {
        std::string value;
        SettingSource source = SettingSource::kDefault;
    };
    std::map<std::string, Initial, std::less<>> initial_;
    std::set<const SettingSpec*> set_by_session_;
    struct Change {
        const SettingSpec* spec;
        std::string before;
        bool is_local;
        bool was_set_by_session;
    };
    std::vector<Change> history_;
    bool in_transaction_ = false;
    bool is_restoring_ = false;
};

/// Fails as SET would in a new session. The name as it is spelt.
Result<std::string> try_setting(std::string_view name, std::optional<std::string_view> value,
                                bool is_superuser);

/// DateStyle, TimeZone and their kin as formatting needs them.
/// "ISO, MDY"
std::string date_style_text(const FormatSettings& format);
Status apply_format_setting(const SettingSpec& spec, std::string_view value,
                            FormatSettings& format);

}  // namespace aerolith
