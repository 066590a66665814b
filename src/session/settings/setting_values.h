#pragma once

#include "session/settings/settings.h"

namespace aerolith {

/// Converts `text` to the canonical form in which the setting is stored: "yes" becomes "on", and "1GB" a number of the
/// setting's units. Fails with 22023 if the value is invalid.
Result<std::string> canonical_setting(const SettingSpec& spec, std::string_view text);
/// Returns the error (22023) for a value that the setting does not accept.
Error invalid_setting(const SettingSpec& spec, std::string_view value);
/// Formats a canonical value as SHOW does, with the largest unit that yields a whole number.
std::string shown_setting_value(const SettingSpec& spec, const std::string& value);

}  // namespace aerolith
