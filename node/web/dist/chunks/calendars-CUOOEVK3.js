import{b as r,c as m}from"./chunk-S7IJDGIX.js";import"./chunk-VEAPKXVJ.js";import"./chunk-OIPIJQXC.js";export{r as Calendars,m as closedWords};
