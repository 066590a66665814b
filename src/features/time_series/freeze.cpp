#include "backup/cluster_contents.h"
#include "backup/cold_store.h"
#include "catalog/partitions.h"
#include "catalog/value_bytes.h"
#include "copy/copy_encoder.h"
#include "copy/file_format.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/names.h"
#include "ddl/sharding/storage_id.h"
#include "features/time_series/cold_tier.h"
#include "runtime/failpoint.h"
#include "security/digest.h"
#include "security/file_cipher.h"
#include "security/secure_random.h"
#include "session/instance_parts.h"
#include "storage/encryption/key_manager.h"

namespace aerolith {
namespace {

/// Returns whether every value of the type survives its Parquet form unchanged, or is rejected.
/// If `has_extremes`, excludes the types that have rejected values.
bool has_exact_parquet_form(Oid type, bool has_extremes) {
    using namespace type_oid;
    if (has_extremes && (type == kNumeric || type == kTimestamp || type == kTimestamptz))
        return false;
    constexpr Oid kTypes[] = {kBool,    kInt2, kInt4,      kInt8,        kFloat4,   kFloat8,
                              kNumeric, kDate, kTimestamp, kTimestamptz, kInterval, kUuid,
                              kBytea,   kText, kVarchar,   kBpchar,      kJson,     kJsonb};
    return std::ranges::count(kTypes, type) > 0;
}

Status check_can_freeze(const RelationPtr& table, const Catalog& catalog) {
    const auto refuse = [&](std::string reason) {
        return error(SqlState::kFeatureNotSupported, "cannot move \"{}\" to the cold tier",
                     table->name)
            .detail(std::move(reason));
    };
    if (table->kind != RelationKind::kTable || !table->partition_bound || table->partition_key ||
        table->temporary)
        return refuse("It is not a permanent leaf partition.");
    if (table->copy) return refuse("ALTER TABLE is rewriting it.");
    if (!table->placement.empty())
        return refuse("It has a placement, which the cold tier would not obey.");
    if (!catalog.encoding().is_utf8()) return refuse("The encoding of the database is not UTF8.");
    const std::vector<RelationPtr> family = partition_ancestors(table, catalog);
    for (const RelationPtr& each : family) {
        if (each->expiry) return refuse("Its rows expire.");
        if (!each->option("ledger").empty() || !each->option("endorsed").empty())
            return refuse("It is a ledger table or is endorsed.");
    }
    for (const auto& [oid, other] : catalog.relations())
        for (const ConstraintDescriptor& key : other->constraints)
            if (key.kind == 'f' && is_part_of(*table, key.referenced_table, catalog))
                return refuse(fmt::format("The foreign key \"{}\" of table \"{}\" references it.",
                                          key.name, other->name));
    return {};
}

/// Writes rows to Parquet objects of a bounded size.
class ColdWriter {
  public:
    ColdWriter(const RelationDescriptor& table, ColdStore store, std::optional<Repository> archive,
               bool encrypts, bool has_extremes)
        : store_(std::move(store)), archive_(std::move(archive)) {
        if (encrypts) rows_.key = secure_random_bytes(kAesKeyBytes);
        for (const ColumnDescriptor& column : table.columns) {
            if (column.dropped) continue;
            const bool is_exact = has_exact_parquet_form(column.type.oid, has_extremes);
            columns_.push_back({column.name, is_exact ? column.type : Type{type_oid::kBytea}});
            rows_.columns.push_back(
                {column.number, is_exact ? column.type.oid : kInvalidOid, column.type.typmod});
        }
    }

    Status add(Chunk rows) {
        constexpr std::size_t kObjectBytes = 16 << 20;
        for (std::size_t i = 0; i < columns_.size(); ++i) {
            if (rows_.columns[i].type != kInvalidOid) continue;
            const Vector typed =
                std::exchange(rows.columns[i], Vector(columns_[i].type, rows.size));
            for (std::size_t row = 0; row < rows.size; ++row)
                typed.is_null(row)
                    ? rows.columns[i].set_null(row)
                    : rows.columns[i].set(
                          row, Datum::of<std::string_view>(value_bytes(typed.value(row))));
        }
        if (!encoder_) {
            encoder_ = kParquetFormat.make_encoder(options_, columns_, format_);
            TRY(encoder_->add_header());
        }
        encoder_->read_from(rows);
        for (std::size_t row = 0; row < rows.size; ++row) TRY(encoder_->add(row, false));
        rows_.rows += rows.size;
        return encoder_->rows().size() < kObjectBytes ? Status() : upload();
    }

    Result<ColdRows> finish() {
        if (encoder_) TRY(upload());
        return rows_;
    }

  private:
    Status upload() {
        TRY(encoder_->add_trailer(false));
        std::string bytes(std::exchange(encoder_, nullptr)->rows());
        rows_.bytes += bytes.size();
        return run_off_fiber([&]() -> Status {
            const std::string name = ColdStore::new_name();
            if (!rows_.key.empty()) FileCipher(rows_.key, name).apply(bytes, 0, bytes.data());
            rows_.objects.push_back(TRY(store_.put(name, bytes)));
            return archive_ ? archive_->write_cold(name, bytes) : Status();
        });
    }

    const ColdStore store_;
    const std::optional<Repository> archive_;
    const CopyOptions options_{.format = &kParquetFormat};
    const FormatSettings format_;
    std::vector<CopyColumn> columns_;
    std::unique_ptr<CopyEncoder> encoder_;
    ColdRows rows_;
};

/// Returns the repository of the commit archive, if there is one. A restore to a time before the next backup needs the objects.
Result<std::optional<Repository>> open_archive(SessionContext& session) {
    const SettingFiles& settings = *session.parts().setting_files;
    const std::string place = settings.value("aerolith.backup_to");
    std::optional<Repository> archive;
    if (place.empty() || settings.integer("aerolith.archive_interval") == 0) return archive;
    const RepositoryKeys keys{settings.value("aerolith.backup_passphrase_file"),
                              settings.value("aerolith.backup_key_file")};
    TRY(run_off_fiber([&]() -> Status {
        archive = TRY(Repository::open(place, keys, true, session.cancel_token()));
        return {};
    }));
    return archive;
}

Result<Digest> digest_of_rows(const RelationDescriptor& table, const Snapshot& snapshot,
                              SessionContext& session) {
    DigestStream digest;
    for (const IndexId storage : {table.storage, table.overflow}) {
        if (storage == 0) continue;
        TRY(scan_entries(session.transaction(), snapshot, KeySpan::of_prefix(index_prefix(storage)),
                         session.cancel_token(),
                         [&](std::string_view key, std::string_view row) -> Result<bool> {
                             digest.add(encode_fields(key, row));
                             return true;
                         }));
    }
    return digest.finish();
}

Result<ColdRows> upload_rows(const RelationPtr& table, const Snapshot& snapshot,
                             SessionContext& session, bool has_extremes = false) {
    ColdWriter writer(
        *table,
        TRY(ColdStore::open(session.parts().setting_files->value(kColdLocationSetting),
                            session.storage(), session.cancel_token())),
        TRY(open_archive(session)), session.storage().encryption().status().keyring.newest_key != 0,
        has_extremes);
    Status added =
        scan_rows(table, KeySpan::of_prefix(index_prefix(table->storage)), snapshot,
                  session.transaction(), session.eval(),
                  [&](const Chunk& rows, const std::string_view*) { return writer.add(rows); });
    // Parquet has no NaN among its decimals, and a smaller range of timestamps.
    if (!added.ok() && !has_extremes &&
        (added.error().state() == SqlState::kNumericValueOutOfRange ||
         added.error().state() == SqlState::kDatetimeFieldOverflow))
        return upload_rows(table, snapshot, session, true);
    TRY(std::move(added));
    return writer.finish();
}

}  // namespace

Result<bool> freeze_partition(Oid partition, SessionContext& session) {
    // Waiting for a thaw could put this transaction ahead of a writer that also waits for it, and holds a lock that is needed below.
    RelationPtr table = TRY(session.lock_latest(partition, RelationLockMode::kAccessShare));
    if (!table || is_cold(*table)) return false;
    table = TRY(session.lock_latest(partition, RelationLockMode::kShareUpdateExclusive));
    if (!table || is_cold(*table)) return false;
    TRY(check_can_freeze(table, session.catalog()));
    TRY(require_unused(*table, "freeze", session));
    TRY(lock_cold_objects(session.transaction()));
    std::optional<Digest> uploaded;
    ColdRows rows;
    for (const RelationLockMode mode :
         {RelationLockMode::kShareUpdateExclusive, RelationLockMode::kShare}) {
        table = TRY(session.lock_latest(partition, mode));
        const LatestRowsSnapshot newest(session);
        const Digest now = TRY(digest_of_rows(*table, newest.snapshot(), session));
        if (std::exchange(uploaded, now) == now) continue;
        rows = TRY(upload_rows(table, newest.snapshot(), session));
        TRY(failpoint("cold.objects_written", session.cancel_token()));
    }
    table = TRY(session.lock_latest(partition, RelationLockMode::kAccessExclusive));
    TRY(check_can_freeze(table, session.catalog()));
    RelationDescriptor cold = *table;
    TRY(allocate_new_storage(cold, session));
    set_cold_rows(cold, &rows);
    note_move(cold, *table, system_clock().wall_micros() / 1'000'000);
    drop_storage(*table, session);
    TRY(session.save(cold));
    return true;
}

}  // namespace aerolith
