#include "catalog/text_search.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/text_search.h"
#include "functions/full_text/dictionaries/templates.h"
#include "runtime/disk.h"
#include "types/oid/object_names.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

/// Debian's postgresql-common also installs Hunspell dictionaries into this directory.
constexpr std::string_view kSharedDictionaries = "/usr/share/postgresql/15/tsearch_data";

Result<fts::DictionaryFile> read_dictionary_file(const std::string& base,
                                                 const fts::TemplateOption& option,
                                                 StatementContext& context) {
    if (base.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != base.npos)
        return error(SqlState::kInvalidParameterValue,
                     "invalid text search configuration file name \"{}\"", base);
    fts::DictionaryFile file{fmt::format("{}.{}", base, option.extension)};
    std::string path = fmt::format("{}/tsearch_data/{}", context.data_directory(), file.name);
    if (!TRY(system_disk().exists(path))) {
        if (option.extension == "stop") file.content = fts::built_in_stop_words(base);
        if (!file.content.empty()) return file;
        path = fmt::format("{}/{}", kSharedDictionaries, file.name);
    }
    if (!TRY(system_disk().exists(path)))
        return error(SqlState::kConfigFileError,
                     "could not open {} file \"{}\": No such file or directory", option.file_kind,
                     path)
            .hint(
                "Copy the file to that path, or to the tsearch_data subdirectory of the node's "
                "data directory.");
    file.content = TRY(system_disk().read_file(path));
    TRY(check_utf8(file.content));
    return file;
}

}  // namespace

Result<Oid> dictionary_template(const ast::Option& option, StatementContext& context) {
    const QualifiedName name = TRY(option_name(option));
    const auto& extensions = context.catalog().databases().at(context.database())->extensions;
    for (const fts::Template* kind : fts::templates()) {
        const bool is_there =
            kind->extension.empty()
                ? name.schema.empty() || name.schema == "pg_catalog"
                : std::ranges::count(extensions, kind->extension, &ExtensionDescriptor::name) > 0;
        if (kind->name == name.name && is_there) return kind->oid;
    }
    return undefined_object("text search template", name.text());
}

Status set_dictionary_options(fts::DictionarySource& source, std::span<const ast::Option> options,
                              bool replaces, StatementContext& context) {
    using Type = ast::Option::Type;
    for (const ast::Option& option : options) {
        if (replaces)
            std::erase_if(source.options, [&](const auto& old) { return old.name == option.name; });
        if (replaces && option.type == Type::kNone) continue;
        source.options.push_back({std::string(option.name), TRY(option_value(option)),
                                  option.type == Type::kInteger || option.type == Type::kNumeric});
    }
    const fts::Template& kind =
        **std::ranges::find(fts::templates(), source.kind, &fts::Template::oid);
    TRY(kind.check(source.options));
    source.files.clear();
    fts::DictionaryPtr inner;
    for (const fts::DictionaryOption& option : source.options) {
        if (const fts::TemplateOption* known = kind.find_option(option.name);
            !known->extension.empty() &&
            (option.value.empty() || option.value != known->built_in_file))
            source.files.push_back(TRY(read_dictionary_file(option.value, *known, context)));
        if (option.name != "dictionary") continue;
        source.inner =
            TRY(ObjectNames::of(context.eval().format())->find(fts::kRegdictionary, option.value));
        inner = TRY(load_dictionary(source.inner, context.catalog(), context.eval()));
    }
    TRY(fts::make_dictionary({source, inner, context.eval()}));
    return {};
}

}  // namespace aerolith
