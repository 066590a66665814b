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
/// Determines who may change a setting, and when, like pg_settings.context (see common/tables/settings.def).
enum class SettingContext : std::uint8_t {
    kUser,
    kSuperuser,
    kConnection,
    kReload,
    kServer,
    kInternal
};

/// The definition of a setting: one line of common/tables/settings.def.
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
/// Returns the built-in setting `name`, ignoring case, or nullptr if there is none.
const SettingSpec* find_setting(std::string_view name);
/// Compares two setting names or key words, ignoring ASCII case.
bool same_setting_word(std::string_view a, std::string_view b);

/// Returns false for the settings that describe the transaction or the user (transaction_*, role and
/// session_authorization), and true for all others.
bool is_session_scoped(const SettingSpec& spec);
/// Returns true if only superusers and members of pg_read_all_settings may read the setting, because it reveals details
/// of the host.
bool is_restricted(const SettingSpec& spec);
/// Returns false for the settings that SHOW ALL and pg_settings omit.
bool is_listed(const SettingSpec& spec);
/// Returns true for the settings that the planner reads.
bool is_planner_setting(const SettingSpec& spec);
/// Validates the value of a setting that has its own syntax or restrictions. Accepts any value for other settings.
Status check_setting(const SettingSpec& spec, std::string_view value);

/// The origin of a setting's value, in order of increasing priority.
enum class SettingSource : std::uint8_t {
    kDefault,
    kFile,
    kAllRoles,
    kDatabase,
    kRole,
    kRoleInDatabase,
    kClient,
    kSession
};

/// The setting values of one session, and the undo log that restores them on rollback. Values are stored in canonical
/// form: "on" for true, and "4096" (kilobytes) for "4MB".
class Settings {
  public:
    /// Returns the value as SHOW prints it, such as "4MB" or "1s".
    std::string show(const SettingSpec& spec) const;
    /// Returns the canonical value that is in effect: value(), unless `maximum_of` is lower.
    std::string effective_value(const SettingSpec& spec) const;
    /// Returns the canonical value.
    /// REQUIRES: the setting exists, and `name` has its exact spelling.
    const std::string& value(std::string_view name) const;
    std::int64_t integer(std::string_view name) const;
    bool boolean(std::string_view name) const { return value(name) == "on"; }
    /// Returns the setting `name`, ignoring case, or nullptr if there is none. Includes the session's custom settings,
    /// such as "my.own".
    const SettingSpec* find(std::string_view name) const;
    /// Like find(), but fails with 42704.
    Result<const SettingSpec*> get(std::string_view name) const;
    /// Like find(), but creates a custom setting if `name` contains a dot and does not start with "aerolith.".
    const SettingSpec* find_or_declare(std::string_view name);
    /// Like find_or_declare(), but fails with 42602 for a malformed custom name, and with 42704 for an unknown one.
    Result<const SettingSpec*> get_or_declare(std::string_view name);
    /// Removes the custom settings that no source has set, as if they had never been named. REQUIRES: no transaction is
    /// open, and the caller keeps no pointer to such a setting.
    void erase_unset_custom();
    const std::string& initial_value(const SettingSpec& spec) const;

    /// Checks the privilege and the value, and sets it. If `is_local`, the value lasts until the end of the
    /// transaction.
    Status set(const SettingSpec& spec, std::string_view value, bool is_local);
    /// Returns to an earlier `value` as SET LOCAL would, even if the session may no longer set it.
    void revert_local(const SettingSpec& spec, std::string value);
    Status reset(const SettingSpec& spec);
    void reset_all();
    /// Sets the value that RESET restores. It also becomes the current value unless the session has set another. Does
    /// nothing if a source of higher priority has set it. Creates a custom setting if needed.
    Status set_initial(std::string_view name, std::string_view value,
                       SettingSource source = SettingSource::kClient);
    /// Replaces the values that came from the configuration files with `values`.
    void take_from_files(const std::map<std::string, std::string>& values);
    SettingSource source(const SettingSpec& spec) const;
    /// Returns the settings that have been assigned a value from any source.
    std::vector<const SettingSpec*> chosen() const;
    void set_internal(std::string_view name, std::string value) {
        values_[std::string(name)] = std::move(value);
    }

    /// Starts recording changes, so that end_transaction() can undo them.
    void begin_transaction();
    /// Reverts SET LOCAL values. Unless `committed`, undoes all changes since begin_transaction().
    void end_transaction(bool committed);
    /// Returns the current position in the undo log, to pass to rollback_to().
    std::size_t savepoint_depth() const { return history_.size(); }
    void rollback_to(std::size_t depth);
    /// Returns true if `spec` was changed after position `depth` by anything other than SET LOCAL.
    bool was_set_since(std::size_t depth, const SettingSpec& spec) const;

    /// Called before a value changes, so that the session can act on it. May rewrite the value into canonical form, or
    /// reject it with an error.
    std::function<Status(const SettingSpec&, std::string&)> on_change;
    /// Returns true while `on_change` is being called to restore an earlier value, which it must not reject.
    bool is_restoring() const { return is_restoring_; }
    /// Returns the highest value of a numeric setting that has an effect, or 0 if there is no such limit.
    std::function<std::int64_t(const SettingSpec&)> maximum_of = [](const SettingSpec&) {
        return 0;
    };
    /// Returns whether the session may change the superuser-only setting with this name.
    std::function<bool(std::string_view)> may_set = [](std::string_view) { return false; };

  private:
    Status check_may_set(const SettingSpec& spec) const;
    Status restore(const SettingSpec& spec);
    Status assign(const SettingSpec& spec, std::string value);
    void assign_earlier(const SettingSpec& spec, std::string value);

    /// The assigned values. Settings that are missing here have their defaults.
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

/// Validates a setting and its value as SET would in a new session (RESET, if `value` is nullopt). Returns the
/// canonical spelling of the name.
Result<std::string> try_setting(std::string_view name, std::optional<std::string_view> value,
                                bool is_privileged);

/// Returns the canonical value of DateStyle, such as "ISO, MDY".
std::string date_style_text(const FormatSettings& format);
/// Updates `format` if `spec` affects formatting (DateStyle, TimeZone and related settings). Fails with 22023 if the
/// value is invalid.
Status apply_format_setting(const SettingSpec& spec, std::string_view value,
                            FormatSettings& format);

}  // namespace aerolith
