#pragma once

#include <span>
#include <unordered_set>

#include "functions/full_text/dictionaries/dictionary.h"
#include "functions/full_text/dictionaries/source.h"

namespace aerolith::fts {

/// An option that a dictionary template accepts.
struct TemplateOption {
    std::string_view name;  ///< e.g. "DictFile"
    bool is_required = false;
    /// For an option that names a file: the file's extension (e.g. "dict"), and the term for the file in error
    /// messages.
    std::string_view extension = {}, file_kind = {};
    std::string_view built_in_file = {};  ///< a value for which the template needs no file
};

/// The input from which a template builds a dictionary.
/// REQUIRES: the options have passed Template::check(), and `source` contains their files.
struct DictionaryParts {
    const DictionarySource& source;
    DictionaryPtr inner;
    EvalContext& context;

    /// Returns the option with the given lower-case name, or nullptr if it was not specified.
    const DictionaryOption* option(std::string_view name) const;
    /// Returns the value of a Boolean option, or `otherwise` if it was not specified. Fails with 42601 if the value is
    /// not a Boolean.
    Result<bool> truth(std::string_view name, bool otherwise) const;
    /// Returns the lines, without newlines, of the file with this extension. Returns no lines if there is no such file.
    std::vector<std::string_view> lines(std::string_view extension) const;
    std::unordered_set<std::string> stop_words() const;
};

/// A text search template: a row of pg_ts_template.
struct Template {
    std::string_view name;
    Oid oid, init, lexize;  ///< `init` and `lexize` are the OIDs of PostgreSQL's support functions.
    std::string_view called;  ///< name in error messages
    std::span<const TemplateOption> options;
    Result<DictionaryPtr> (*make)(const DictionaryParts& parts);
    std::string_view extension = {};  ///< The extension that provides the template, if any.

    /// Returns the option with this name, or nullptr if there is none.
    const TemplateOption* find_option(std::string_view lower_name) const;
    /// Fails with 22023 if an option is unknown, missing or repeated.
    Status check(std::span<const DictionaryOption> given) const;
};

// The built-in dictionary templates. Each is defined in its own file and listed in templates.cpp.
extern const Template kSimpleTemplate, kSynonymTemplate, kIspellTemplate, kThesaurusTemplate,
    kSnowballTemplate;

std::span<const Template* const> templates();
/// Builds a dictionary with the template that `parts.source` names. Fails with 42704 if there is no such template.
Result<DictionaryPtr> make_dictionary(const DictionaryParts& parts);

std::string in_lower_case(std::string_view text);
/// Splits `line` at white space.
std::vector<std::string_view> fields_of(std::string_view line);

}  // namespace aerolith::fts
