#include "features/foreign_data/parquet_tables.h"

#include <fmt/ranges.h>

#include <boost/algorithm/string/predicate.hpp>

#include "common/stop_point.h"
#include "common/tenant_registry.h"
#include "common/uri_text.h"
#include "copy/parquet/file_reader.h"
#include "copy/server_file.h"
#include "features/foreign_data/foreign_access.h"
#include "functions/json/populate.h"
#include "functions/set/value_rows.h"
#include "functions/text/text_functions.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

constexpr std::string_view kParquetExtension = ".parquet";

/// The columns that the folders of a file supply, from the outermost one on. nullopt is NULL.
using FolderKeys = std::vector<std::pair<std::string, std::optional<std::string>>>;

struct ParquetPath {
    std::string path;
    FolderKeys keys;
};

/// Writers keep their markers and unfinished files under such names.
bool is_hidden_entry(std::string_view name) {
    return name.starts_with('.') || (name.starts_with('_') && name.find('=') == name.npos);
}

/// A folder can have the extension too.
bool is_parquet_file(const std::string& path) {
    return path.ends_with(kParquetExtension) && !system_disk().list(path).ok();
}

Status add_folder_key(std::string_view name, FolderKeys& keys) {
    const std::size_t at = name.find('=');
    if (at == name.npos) return {};
    const auto decoded = [](std::string_view text) {
        return percent_decoded(text).value_or(std::string(text));
    };
    auto& [key, value] =
        keys.emplace_back(decoded(name.substr(0, at)), decoded(name.substr(at + 1)));
    TRY(check_utf8(key + *value));
    if (value == "__HIVE_DEFAULT_PARTITION__") value.reset();
    return {};
}

/// Appends the files in `place`, if it is a folder, except for those in subfolders that `admits` rejects. Returns false if
/// it is not a folder.
Result<bool> find_parquet_files(const ParquetPath& place, int depth,
                                const std::function<Result<bool>(const FolderKeys&)>& admits,
                                std::vector<ParquetPath>& out) {
    constexpr int kMaxDepth = 32;
    stop_point();
    Result<std::vector<std::string>> names = system_disk().list(place.path);
    if (!names.ok() && names.error().state() == SqlState::kWrongObjectType) return false;
    if (!names.ok())
        return error(names.error().state(), "could not open \"{}\" for reading: {}", place.path,
                     system_reason(names.error()));
    if (depth > kMaxDepth)
        return error(SqlState::kProgramLimitExceeded, "folder \"{}\" is nested too deeply",
                     place.path);
    for (const std::string& name : *names) {
        if (is_hidden_entry(name)) continue;
        ParquetPath entry{place.path + '/' + name, place.keys};
        if (is_parquet_file(entry.path)) {
            out.push_back(std::move(entry));
            continue;
        }
        TRY(add_folder_key(name, entry.keys));
        if (entry.keys.size() == place.keys.size() || TRY(admits(entry.keys)))
            TRY(find_parquet_files(entry, depth + 1, admits, out));
    }
    return true;
}

Error in_parquet_file(Error failure, std::string_view path) {
    const std::string& inner = failure.diagnostic().context;
    std::string context = fmt::format("{}{}file \"{}\"", inner, inner.empty() ? "" : ", ", path);
    return std::move(failure).context(std::move(context));
}

Result<std::unique_ptr<parquet::FileReader>> open_parquet_file(const std::string& path) {
    const std::shared_ptr<File> file = TRY(open_server_file(path, true));
    const auto read = [file](std::uint64_t offset, std::size_t count, std::string& out) -> Status {
        out.resize(count);
        count_usage(&TenantUsage::bytes_read, count);
        if (TRY(file->pread(out.data(), count, offset)) == count) return {};
        return parquet::corrupt("it has become shorter while it was read");
    };
    return parquet::FileReader::open({TRY(file->size()), read});
}

class ParquetRows final : public SetSource {
  public:
    ParquetRows(std::string path, std::set<std::string, std::less<>> wanted,
                std::vector<parquet::ColumnBound> bounds, WorkerGroup workers)
        : path_(std::move(path)),
          wanted_(std::move(wanted)),
          bounds_(std::move(bounds)),
          workers_(workers) {}

    void define_column(std::string_view name, Type type) override {
        columns_.push_back({std::string(name), type});
    }

    Status next(EvalContext& context, Chunk& out) override {
        if (!files_) TRY(list_files(context.format()));
        for (out.size = 0; next_file_ < files_->size(); ++next_file_, reader_.reset()) {
            TRY(context.check_interrupts());
            const ParquetPath& file = (*files_)[next_file_];
            if (Status done = read(file, context, out); !done.ok())
                return in_parquet_file(done.take_error(), file.path);
            if (out.size > 0) break;
        }
        return {};
    }

  private:
    /// Returns nullopt if no folder supplies the column.
    static Result<std::optional<Value>> key_value(const FolderKeys& keys, const CopyColumn& column,
                                                  const FormatSettings& format) {
        const auto key = std::ranges::find_if(
            keys, [&](const auto& each) { return boost::iequals(each.first, column.name); });
        if (key == keys.end()) return std::optional<Value>();
        return std::optional(key->second ? TRY(parse_typed(*key->second, column.type, format))
                                         : Value::null(column.type));
    }

    Status list_files(const FormatSettings& format) {
        const auto admits = [&](const FolderKeys& keys) -> Result<bool> {
            for (const parquet::ColumnBound& bound : bounds_) {
                const CopyColumn& column =
                    *std::ranges::find(columns_, bound.column, &CopyColumn::name);
                const std::optional<Value> value = TRY(key_value(keys, column, format));
                if (!value) continue;
                const Datum datum = value->is_null() ? Datum() : value->datum();
                if (value->is_null() || !bound.admits(column.type.oid, &datum, &datum))
                    return false;
            }
            return true;
        };
        if (!TRY(find_parquet_files({path_, {}}, 0, admits, files_.emplace())))
            files_->push_back({path_, {}});
        return {};
    }

    Status open(const ParquetPath& file, const FormatSettings& format) {
        std::vector<CopyColumn> stored;
        constants_.clear();
        for (const CopyColumn& column : columns_) {
            constants_.push_back(wanted_.contains(column.name)
                                     ? TRY(key_value(file.keys, column, format))
                                     : Value::null(column.type));
            if (!constants_.back()) stored.push_back(column);
        }
        reader_ = TRY(open_parquet_file(file.path));
        reader_->set_worker_group(workers_);
        return reader_->select(std::move(stored), bounds_, format);
    }

    Status read(const ParquetPath& file, EvalContext& context, Chunk& out) {
        if (!reader_) TRY(open(file, context.format()));
        Chunk stored = TRY(reader_->next());
        if (stored.size == 0) return {};
        count_usage(&TenantUsage::rows_read, stored.size);
        out = {{}, stored.size};
        auto next_stored = stored.columns.begin();
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            out.columns.push_back(constants_[i] ? Vector::constant(*constants_[i])
                                                : std::move(*next_stored++));
            if (wanted_.contains(columns_[i].name))
                TRY(check_column_domains(out.columns.back(), out.size, context));
        }
        return {};
    }

    const std::string path_;
    const std::set<std::string, std::less<>> wanted_;
    const std::vector<parquet::ColumnBound> bounds_;
    const WorkerGroup workers_;
    std::vector<CopyColumn> columns_;
    std::optional<std::vector<ParquetPath>> files_;
    std::size_t next_file_ = 0;
    std::unique_ptr<parquet::FileReader> reader_;
    std::vector<std::optional<Value>> constants_;  // for each column that is not read from the file
};

/// Returns the narrowest of bigint, date and text that keeps the key's values in all `files`.
Type folder_key_type(std::string_view name, std::span<const ParquetPath> files) {
    const auto keeps_values = [&](Oid type) {
        const FormatSettings format;
        for (const ParquetPath& file : files)
            for (const auto& [key, text] : file.keys) {
                if (key != name || !text) continue;
                const Result<Value> value = parse_typed(*text, {type}, format);
                if (!value.ok() || printed_text(*value, format) != *text) return false;
            }
        return true;
    };
    for (const Oid type : {type_oid::kInt8, type_oid::kDate})
        if (keeps_values(type)) return {type};
    return {type_oid::kText};
}

/// The first file determines the columns.
Result<std::string> parquet_column_definitions(std::span<const ParquetPath> files) {
    Result<std::unique_ptr<parquet::FileReader>> reader = open_parquet_file(files[0].path);
    if (!reader.ok()) return in_parquet_file(reader.take_error(), files[0].path);
    std::vector<std::string> definitions;
    std::set<std::string_view> names;
    const auto add = [&](std::string_view name, Type type) {
        if (!names.insert(name).second) return false;
        definitions.push_back(fmt::format("{} {}", quoted_name(name, true), format_type(type)));
        return true;
    };
    for (const parquet::Field& field : (*reader)->fields())
        if (!add(field.column_name, inferred_type(field)))
            return error(SqlState::kDuplicateColumn, "file \"{}\" has two columns named \"{}\"",
                         files[0].path, field.column_name)
                .hint("Leave out its table with EXCEPT.");
    for (const auto& key : files[0].keys) add(key.first, folder_key_type(key.first, files));
    return fmt::format("{}", fmt::join(definitions, ", "));
}

}  // namespace

Result<std::unique_ptr<SetSource>> scan_parquet_table(const std::string& path,
                                                      std::span<const Value> request,
                                                      WorkerGroup workers) {
    std::set<std::string, std::less<>> wanted;
    for (const Value& name : parquet::non_null_elements(request[0]))
        wanted.emplace(name.as<std::string_view>());
    return std::unique_ptr<SetSource>(std::make_unique<ParquetRows>(
        path, std::move(wanted), parquet::read_column_bounds(request.subspan(1)), workers));
}

Result<std::unique_ptr<SetSource>> list_parquet_tables(const std::string& folder,
                                                       const Value& names, bool excludes) {
    const Result<std::vector<std::string>> entries = system_disk().list(folder);
    if (!entries.ok())
        return error(entries.error().state(), "could not open directory \"{}\": {}", folder,
                     system_reason(entries.error()));
    const std::vector<Value> listed = parquet::non_null_elements(names);
    PendingRows rows;
    for (const std::string& entry : *entries) {
        const bool is_named_as_file = entry.ends_with(kParquetExtension);
        const std::string name =
            entry.substr(0, entry.size() - (is_named_as_file ? kParquetExtension.size() : 0));
        if (is_hidden_entry(entry) ||
            (std::ranges::count(listed, name, &Value::as<std::string_view>) > 0) == excludes)
            continue;
        const ParquetPath place{folder + '/' + entry, {}};
        std::vector<ParquetPath> files;
        const auto admits_all = [](const FolderKeys&) -> Result<bool> { return true; };
        if (!TRY(find_parquet_files(place, 0, admits_all, files)) && is_named_as_file)
            files.push_back(place);
        if (files.empty()) continue;
        TRY(check_utf8(entry));
        rows.push_back({Value::text(name), Value::text(TRY(parquet_column_definitions(files))),
                        Value::text(place.path)});
    }
    return listed_rows(std::move(rows));
}

}  // namespace aerolith
