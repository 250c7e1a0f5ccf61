// Package autobackup makes the scheduled backups of a node, and deletes the oldest ones.
//
// Each backup takes these steps, and the node may be killed between any two:
//
//  1. Store its name in the catalog, as pending.
//  2. Write NAME.partial, sync it, and read it again as "belfry backup --check" does.
//  3. Rename it to NAME, and sync the directory.
//  4. Store it in the catalog as complete.
//  5. Delete the oldest files of the catalog.
//
// node/backup/DESIGN.md has the reasons.
package autobackup
