#pragma once

#include <span>
#include <unordered_set>

#include "functions/full_text/dictionaries/dictionary.h"
#include "functions/full_text/dictionaries/source.h"

namespace aerolith::fts {

struct TemplateOption {
    std::string_view name;  ///< "DictFile"
    bool is_required = false;
    /// Of one that names a file: "dict", and what messages call that.
    std::string_view extension = {}, file_kind = {};
};

/// What a template gets. REQUIRES: the options have been checked, and their files are there.
struct DictionaryParts {
    const DictionarySource& source;
    DictionaryPtr inner;
    EvalContext& context;

    /// By its name in lower case; null: it was not given.
    const DictionaryOption* option(std::string_view name) const;
    Result<bool> truth(std::string_view name, bool otherwise) const;
    /// Of the file with this extension, without their ends; none if there is no such file.
    std::vector<std::string_view> lines(std::string_view extension) const;
    std::unordered_set<std::string> stop_words() const;
};

/// A kind of dictionary: a row of pg_ts_template.
struct Template {
    std::string_view name;
    Oid oid, init, lexize;    ///< the last two: of PostgreSQL's functions
    std::string_view called;  ///< in messages
    std::span<const TemplateOption> options;
    Result<DictionaryPtr> (*make)(const DictionaryParts& parts);
    std::string_view extension = {};  ///< that a database needs for it

    /// Null: it has none of this name.
    const TemplateOption* find_option(std::string_view lower_name) const;
    /// 22023: one is unknown, missing or there twice.
    Status check(std::span<const DictionaryOption> given) const;
};

// One for each file; templates.cpp lists them.
extern const Template kSimpleTemplate, kSynonymTemplate, kIspellTemplate, kThesaurusTemplate,
    kSnowballTemplate, kUnaccentTemplate;

std::span<const Template* const> templates();
Result<DictionaryPtr> make_dictionary(const DictionaryParts& parts);

std::string in_lower_case(std::string_view text);
/// What stands between white space.
std::vector<std::string_view> fields_of(std::string_view line);

}  // namespace aerolith::fts
