#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "wire/auth/auth_file.h"

struct pcre2_real_code_8;

namespace aerolith {

/// Returns whether the role that logs in is `group`, or a direct or indirect member of it.
using MembershipTest = std::function<Result<bool>(std::string_view group)>;

/// A word that stands for names of databases, roles or system users. A word that begins with a slash is a regular
/// expression, even if it is quoted. Thread-safe.
class NamePattern {
  public:
    /// Fails with F0000 for an invalid regular expression.
    static Result<NamePattern> of(AuthWord word);

    const AuthWord& word() const { return word_; }
    bool is_regex() const { return regex_ != nullptr; }
    bool is_group() const { return !word_.quoted && word_.text.starts_with('+'); }

    /// Returns whether `name` is the word, or matches the regular expression. Sets `first_group`, if it is given, to the
    /// part of `name` that the first group has captured. Fails with 28000 if the expression cannot be evaluated, as for
    /// invalid UTF-8, so that such a name cannot bypass a `reject` rule.
    Result<bool> matches(std::string_view name,
                         std::optional<std::string_view>* first_group = nullptr) const;
    /// Like matches(), but also interprets `all` and `+group`.
    Result<bool> matches_role(std::string_view role, const MembershipTest& is_member) const;

  private:
    AuthWord word_;
    std::shared_ptr<pcre2_real_code_8> regex_;
};

}  // namespace aerolith
