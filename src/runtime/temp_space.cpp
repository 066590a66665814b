#include "runtime/temp_space.h"

#include "common/tenant_registry.h"
#include "runtime/io_counts.h"

namespace aerolith {

Status TempDirectory::prepare() {
    TRY(disk_.create_directories(path_));
    for (const std::string& name : TRY(disk_.list(path_))) TRY(disk_.remove(path_ + "/" + name));
    return {};
}

Result<std::shared_ptr<TempFile>> TempSpace::create() {
    std::string path = fmt::format("{}/{}", directory_.path_,
                                   directory_.next_file_.fetch_add(1, std::memory_order_relaxed));
    std::unique_ptr<File> file = TRY(directory_.disk_.open(path, OpenMode::kCreate));
    Tenant* tenant = running_tenant();
    return std::make_shared<TempFile>(*this, std::move(file), std::move(path),
                                      tenant ? &tenant->share : nullptr);
}

TempSpace::Written TempSpace::take_written() {
    if (written_files_.load(std::memory_order_relaxed) == 0) return {};
    return {written_files_.exchange(0), written_bytes_.exchange(0)};
}

Status TempSpace::take(std::uint64_t bytes, ResourceShare* share) {
    const std::uint64_t used = used_.fetch_add(bytes, std::memory_order_relaxed) + bytes;
    const std::int64_t shared = share ? share->temp_bytes += static_cast<std::int64_t>(bytes) : 0;
    const std::int64_t limit = limit_kilobytes_.load(std::memory_order_relaxed);
    const std::int64_t shared_limit = share ? share->limits.temp_bytes.load() : 0;
    const bool exceeds_own = limit >= 0 && used > static_cast<std::uint64_t>(limit) * 1024;
    if (!exceeds_own && (shared_limit == 0 || shared <= shared_limit)) return {};
    give_back(bytes, share);
    if (exceeds_own)
        return error(SqlState::kConfigurationLimitExceeded,
                     "temporary file size exceeds \"temp_file_limit\" ({}kB)", limit);
    return error(SqlState::kConfigurationLimitExceeded,
                 "temporary files exceed the temp_space of the resource group ({}kB)",
                 shared_limit / 1024)
        .hint(
            "Close the group's cursors, run fewer large statements at once, or ask a superuser to "
            "raise the limit.");
}

void TempSpace::give_back(std::uint64_t bytes, ResourceShare* share) {
    used_.fetch_sub(bytes, std::memory_order_relaxed);
    if (share) share->temp_bytes -= static_cast<std::int64_t>(bytes);
}

TempFile::~TempFile() {
    space_.give_back(size_, share_);
    space_.written_bytes_ += static_cast<std::int64_t>(size_);
    ++space_.written_files_;
    file_.reset();
    // If this fails, the file is removed at the next server start.
    space_.directory_.disk_.remove(path_).ok();
}

Result<std::uint64_t> TempFile::append(std::string_view bytes) {
    TRY(space_.take(bytes.size(), share_));
    std::uint64_t at = size_;
    size_ += bytes.size();
    TRY(counted_io(IoSource::kTemporary, IoOperation::kWrite, bytes.size(),
                   [&] { return file_->pwrite(bytes, at); }));
    return at;
}

Status TempFile::read(std::uint64_t offset, std::size_t size, std::string& out) {
    out.resize(size);
    std::size_t got = TRY(counted_io(IoSource::kTemporary, IoOperation::kRead, size,
                                     [&] { return file_->pread(out.data(), size, offset); }));
    if (got != size)
        return error(SqlState::kIoError,
                     "could not read from file \"{}\": read only {} of {} bytes", path_, got, size);
    return {};
}

}  // namespace aerolith
