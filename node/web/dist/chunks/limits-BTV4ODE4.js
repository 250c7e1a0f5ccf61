import{b as r,c as m,d as p,e as t,f as e}from"./chunk-MKWP4NM5.js";import"./chunk-FDP4WJMX.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
