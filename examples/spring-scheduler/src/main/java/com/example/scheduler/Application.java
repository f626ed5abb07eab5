package com.example.scheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** An application of which several instances run, and only one at a time runs the job. */
@SpringBootApplication
@EnableConfigurationProperties(SchedulerProperties.class)
public class Application {
    private static final Logger log = LoggerFactory.getLogger(Application.class);

    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    /** Returns the job. Put your own here. */
    @Bean
    Job job() {
        return (due, fencingToken) -> log.info("sending the invoices of {} with token {}", due, fencingToken);
    }
}
