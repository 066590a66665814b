#include "functions/full_text/dictionaries/templates.h"

#include <boost/container/static_vector.hpp>

#include "common/stop_point.h"
#include "functions/extension_points.h"
#include "functions/text/text_functions.h"
#include "types/array/array.h"
#include "types/type_parts.h"

namespace aerolith::fts {
namespace {

constexpr const Template* kTemplates[] = {&kSimpleTemplate, &kSynonymTemplate, &kIspellTemplate,
                                          &kThesaurusTemplate, &kSnowballTemplate};

}  // namespace

void append_stems(const Stems& stems, std::string& out) {
    ArrayBuilder array(type_oid::kText);
    for (const Stem& stem : stems) array.add(Datum::of<std::string_view>(stem.text));
    array.finish(out);
}

std::string in_lower_case(std::string_view text) {
    std::string lower;
    lower_text(text, lower);
    return lower;
}

std::vector<std::string_view> fields_of(std::string_view line) {
    stop_point();
    std::vector<std::string_view> fields;
    while (!(line = trim_spaces(line)).empty()) {
        fields.emplace_back(line.begin(), std::ranges::find_if(line, is_space));
        line.remove_prefix(fields.back().size());
    }
    return fields;
}

const DictionaryOption* DictionaryParts::option(std::string_view name) const {
    const auto found = std::ranges::find(source.options, name, &DictionaryOption::name);
    return found == source.options.end() ? nullptr : &*found;
}

Result<bool> DictionaryParts::truth(std::string_view name, bool otherwise) const {
    const DictionaryOption* given = option(name);
    if (!given) return otherwise;
    const std::string word = in_lower_case(given->value);
    if (given->is_number ? word == "1" : word == "true" || word == "on") return true;
    if (given->is_number ? word == "0" : word == "false" || word == "off") return false;
    return error(SqlState::kSyntaxError, "{} requires a Boolean value", name);
}

std::vector<std::string_view> DictionaryParts::lines(std::string_view extension) const {
    std::vector<std::string_view> all;
    for (const DictionaryFile& file : source.files) {
        if (std::string_view(file.name).substr(file.name.rfind('.') + 1) != extension) continue;
        for (std::string_view rest = file.content; !rest.empty();) {
            all.push_back(rest.substr(0, rest.find('\n')));
            rest.remove_prefix(std::min(all.back().size() + 1, rest.size()));
        }
    }
    return all;
}

std::unordered_set<std::string> DictionaryParts::stop_words() const {
    std::unordered_set<std::string> words;
    for (std::string_view line : lines("stop"))
        if (!line.empty() && !is_space(line[0])) words.insert(in_lower_case(fields_of(line)[0]));
    return words;
}

const TemplateOption* Template::find_option(std::string_view lower_name) const {
    const auto found = std::ranges::find_if(options, [&](const TemplateOption& option) {
        return in_lower_case(option.name) == lower_name;
    });
    return found == options.end() ? nullptr : &*found;
}

Status Template::check(std::span<const DictionaryOption> given) const {
    constexpr SqlState kState = SqlState::kInvalidParameterValue;
    std::unordered_set<const TemplateOption*> seen;
    for (const DictionaryOption& option : given) {
        const TemplateOption* known = find_option(option.name);
        if (!known) return error(kState, "unrecognized {} parameter: \"{}\"", called, option.name);
        if (!seen.insert(known).second) return error(kState, "multiple {} parameters", known->name);
    }
    for (const TemplateOption& option : options)
        if (option.is_required && !seen.contains(&option))
            return error(kState, "missing {} parameter", option.name);
    return {};
}

std::span<const Template* const> templates() {
    static const auto all = [] {
        boost::container::static_vector<const Template*, 32> list;
        for (const Template* built_in : kTemplates) list.push_back(built_in);
        for (const Template* added : extension_templates()) list.push_back(added);
        return list;
    }();
    return {all.data(), all.size()};
}

Result<DictionaryPtr> make_dictionary(const DictionaryParts& parts) {
    const auto found = std::ranges::find(templates(), parts.source.kind, &Template::oid);
    if (found == templates().end())
        return error(SqlState::kUndefinedObject, "text search template {} does not exist",
                     parts.source.kind);
    return (*found)->make(parts);
}

}  // namespace aerolith::fts
