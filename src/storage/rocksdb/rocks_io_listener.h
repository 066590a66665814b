#pragma once

#include <rocksdb/listener.h>

#include "runtime/background_work.h"
#include "runtime/io_counts.h"

namespace aerolith {

/// Counts RocksDB's file I/O, and marks its flush and compaction threads as BackgroundWork.
class RocksIoListener final : public rocksdb::EventListener {
  public:
    bool ShouldBeNotifiedOnFileIO() override { return true; }
    // These threads run only flushes and compactions, so the mark is never removed.
    void OnFlushBegin(rocksdb::DB*, const rocksdb::FlushJobInfo&) override {
        maintenance_.emplace();
    }
    void OnCompactionBegin(rocksdb::DB*, const rocksdb::CompactionJobInfo&) override {
        maintenance_.emplace();
    }

    void OnFileReadFinish(const rocksdb::FileOperationInfo& call) override {
        count(IoOperation::kRead, call, call.length);
    }
    void OnFileWriteFinish(const rocksdb::FileOperationInfo& call) override {
        count(IoOperation::kWrite, call, call.length);
    }
    void OnFileSyncFinish(const rocksdb::FileOperationInfo& call) override {
        count(IoOperation::kSync, call, 0);
    }

  private:
    static void count(IoOperation operation, const rocksdb::FileOperationInfo& call,
                      std::size_t bytes) {
        count_io(maintenance_ ? IoSource::kMaintenance : IoSource::kRows, operation, bytes,
                 call.duration.count());
    }

    static inline thread_local std::optional<BackgroundWork> maintenance_;
};

}  // namespace aerolith
