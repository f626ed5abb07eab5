/** A periodic job that only the leader runs. Start with {@link com.example.scheduler.Scheduler}. */
package com.example.scheduler;
