import{b as r,c as m}from"./chunk-FZBHGSAV.js";import"./chunk-USJ2IJW6.js";import"./chunk-G7ACLYXM.js";export{r as Calendars,m as closedWords};
