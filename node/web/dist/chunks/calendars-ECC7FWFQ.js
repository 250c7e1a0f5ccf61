import{b as r,c as m}from"./chunk-KFZMXI7R.js";import"./chunk-7XJS6WM4.js";import"./chunk-S36ZYSVY.js";export{r as Calendars,m as closedWords};
