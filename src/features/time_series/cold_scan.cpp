#include "backup/cold_store.h"
#include "catalog/descriptor_codec.h"
#include "catalog/value_bytes.h"
#include "common/tenant_registry.h"
#include "copy/parquet/file_reader.h"
#include "features/support/query_workers.h"
#include "features/time_series/cold_tier.h"
#include "security/file_cipher.h"
#include "session/instance_parts.h"

namespace aerolith {
namespace {

class ColdScan final : public SetSource {
  public:
    ColdScan(RelationDescriptor table, ColdRows rows, std::vector<parquet::ColumnBound> bounds,
             SessionContext& session, ColdObjectCache& cache)
        : table_(std::move(table)),
          rows_(std::move(rows)),
          bounds_(std::move(bounds)),
          session_(session),
          cache_(cache) {}

    void define_column(std::string_view name, Type type) override {
        const ColumnDescriptor* column = table_.find_column(name);
        const auto stored = std::ranges::find(rows_.columns, column ? column->number : 0,
                                              &ColdRows::Column::number);
        Column& added = columns_.emplace_back(Column{std::string(name), Value::null(type)});
        if (stored != rows_.columns.end())
            added.stored = &*stored;
        else if (column && column->missing_value)
            added.absent = value_from_bytes(type, *column->missing_value);
    }

    Status next(EvalContext& context, Chunk& out) override {
        if (std::ranges::count(columns_, "ctid", &Column::name) > 0)
            return needs_warm_rows("read the ctid of", table_);
        for (out.size = 0; next_object_ < rows_.objects.size(); ++next_object_, reader_.reset()) {
            TRY(context.check_interrupts());
            if (Status done = read(rows_.objects[next_object_], out); !done.ok())
                return done.take_error().context(fmt::format("cold partition \"{}\"", table_.name));
            if (out.size > 0) break;
        }
        return {};
    }

  private:
    struct Column {
        std::string name;
        Value absent;  // the value if the objects are older than the column
        const ColdRows::Column* stored = nullptr;
    };

    Result<ColdObjectCache::Bytes> fetch(const ColdRows::Object& object) {
        if (ColdObjectCache::Bytes known = cache_.find(object.name)) return known;
        const ColdStore store =
            TRY(ColdStore::open(session_.parts().setting_files->value(kColdLocationSetting),
                                session_.storage(), session_.cancel_token()));
        const auto bytes = std::make_shared<std::string>();
        TRY(run_off_fiber([&]() -> Status {
            *bytes = TRY(store.get(object));
            if (!rows_.key.empty())
                FileCipher(rows_.key, object.name).apply(*bytes, 0, bytes->data());
            return {};
        }));
        count_usage(&TenantUsage::bytes_read, bytes->size());
        cache_.add(object.name, bytes);
        return ColdObjectCache::Bytes(bytes);
    }

    Status open(const ColdRows::Object& object) {
        const ColdObjectCache::Bytes bytes = TRY(fetch(object));
        const auto read = [bytes](std::uint64_t offset, std::size_t count, std::string& out) {
            return out.assign(*bytes, offset, count), Status();
        };
        reader_ = TRY(parquet::FileReader::open({bytes->size(), read}));
        reader_->set_worker_group(query_workers(session_));
        std::vector<CopyColumn> selected;
        std::vector<parquet::ColumnBound> bounds;
        for (const auto& [name, absent, stored] : columns_) {
            if (!stored) continue;
            const std::string& field =
                reader_->fields()
                    .at(static_cast<std::size_t>(stored - rows_.columns.data()))
                    .column_name;
            selected.push_back({field, stored->type == kInvalidOid
                                           ? Type{type_oid::kBytea}
                                           : Type{stored->type, stored->typmod}});
            for (const parquet::ColumnBound& bound : bounds_)
                if (bound.column == name && stored->type == absent.type().oid)
                    bounds.emplace_back(bound).column = field;
        }
        return reader_->select(std::move(selected), bounds, format_);
    }

    Status read(const ColdRows::Object& object, Chunk& out) {
        if (!reader_) TRY(open(object));
        Chunk read = TRY(reader_->next());
        if (read.size == 0) return {};
        count_usage(&TenantUsage::rows_read, read.size);
        out = {{}, read.size};
        for (auto next = read.columns.begin(); const auto& [name, absent, stored] : columns_) {
            Vector& values =
                out.columns.emplace_back(stored ? std::move(*next++) : Vector::constant(absent));
            // A change of the type that needs no rewrite keeps the representation.
            if (stored && stored->type != kInvalidOid) values.set_type(absent.type());
            if (!stored || stored->type != kInvalidOid) continue;
            const Vector raw = std::exchange(values, Vector(absent.type(), read.size));
            for (std::size_t row = 0; row < read.size; ++row)
                values.set_value(
                    row, raw.is_null(row)
                             ? absent
                             : value_from_bytes(absent.type(), raw.at(row).as<std::string_view>()));
        }
        return {};
    }

    const RelationDescriptor table_;
    const ColdRows rows_;
    const std::vector<parquet::ColumnBound> bounds_;
    SessionContext& session_;
    ColdObjectCache& cache_;
    const FormatSettings format_;
    std::vector<Column> columns_;
    std::size_t next_object_ = 0;
    std::unique_ptr<parquet::FileReader> reader_;
};

}  // namespace

void ColdObjectCache::add(const std::string& name, const Bytes& bytes) {
    constexpr std::size_t kMaxBytes = 32 << 20;
    if (bytes_ + bytes->size() > kMaxBytes) end_transaction();
    bytes_ += bytes->size();
    objects_[name] = bytes;
}

Result<std::unique_ptr<SetSource>> open_cold_scan(std::span<const Value> arguments,
                                                  SessionContext& session, ColdObjectCache& cache) {
    RelationDescriptor table = TRY(decode_relation(arguments[0].as<std::string_view>()));
    ColdRows rows = TRY(cold_rows(table));
    return std::unique_ptr<SetSource>(std::make_unique<ColdScan>(
        std::move(table), std::move(rows), parquet::read_column_bounds(arguments.subspan(1)),
        session, cache));
}

}  // namespace aerolith
